entry: publication
services:
  publication: {image: shop/publication, port: 8081, calls: [auth, upload]}
  auth: {image: shop/auth, port: 8080, replicas: 2}
  upload: {image: shop/upload, port: 8085, calls: [mongo]}
  mongo: {image: mongo, port: 27017, shared: true}
nodes:
  - {hostname: virginia-1, provider: aws, region: us-east-1}
  - {hostname: london-1, provider: aws, region: eu-west-2}

# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: tagbahn
description: A service registry that finds services by name, tag or concept
type: application
version: 0.10.0
appVersion: 0.10.0

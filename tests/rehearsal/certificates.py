# SPDX-License-Identifier: Apache-2.0
"""A certificate authority in the working directory."""

import socket
import ssl
import time
from collections.abc import Sequence
from pathlib import Path

import machine

REQUEST = "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
# Before OpenSSL 3.4, only the command ca can set the start of the validity.
AUTHORITY = """
[ca]
default_ca = shop
[shop]
certificate = ca.pem
private_key = ca.key
database = issued.txt
new_certs_dir = .
rand_serial = yes
unique_subject = no
default_md = sha256
default_days = 90
copy_extensions = copy
policy = subject
[subject]
commonName = supplied
"""


def create_authority() -> None:
    machine.write("ca.conf", AUTHORITY)
    machine.write("issued.txt", "")
    for command in (
        f"{REQUEST} -x509 -subj /CN=CA -addext keyUsage=critical,keyCertSign -keyout ca.key -out ca.pem",
        "keytool -importcert -noprompt -file ca.pem -keystore ca.p12 -storepass changeit",
    ):
        machine.run(command.split())


def issue(name: str, hosts: Sequence[str], valid_in_seconds: float = 0) -> bytes:
    """Overwrites NAME.key and then NAME.crt, with a certificate for servers only. Returns the certificate as DER."""
    names = ",".join(f"IP:{host}" for host in hosts)
    start = time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + valid_in_seconds))
    for command in (
        f"{REQUEST} -subj /CN=Tagbahn -keyout {name}.key -out {name}.csr"
        f" -addext subjectAltName={names} -addext extendedKeyUsage=serverAuth",
        f"openssl ca -batch -notext -config ca.conf -startdate {start} -in {name}.csr -out {name}.crt",
    ):
        machine.run(command.split())
    return ssl.PEM_cert_to_DER_cert(Path(f"{name}.crt").read_text())


def served_at(host: str, port: int, tls: ssl.SSLContext) -> bytes | None:
    """Returns the certificate that a new connection gets, as DER."""
    try:
        with (
            socket.create_connection((host, port), machine.PATIENCE_SECONDS) as plain,
            tls.wrap_socket(plain, server_hostname=host) as secured,
        ):
            return secured.getpeercert(binary_form=True)
    except OSError as error:
        raise RuntimeError(f"the TLS handshake with {host}:{port} failed: {error}") from error

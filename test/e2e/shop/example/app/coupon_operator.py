"""Validates Coupons, and publishes each in a ConfigMap. It creates a new certificate for its webhook at each start."""
import base64
import subprocess
from pathlib import Path

import kopf

import leader_election
from kubernetes_api import call, namespace

CERTIFICATE = "/tmp/tls.crt"
KEY = "/tmp/tls.key"


def register_new_certificate():
    key_flags = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", KEY]
    name_flags = ["-subj", "/CN=operator", "-addext", f"subjectAltName=DNS:operator.{namespace}.svc"]
    subprocess.run(["openssl", "req", "-x509", *key_flags, *name_flags, "-out", CERTIFICATE], check=True)
    bundle = base64.b64encode(Path(CERTIFICATE).read_bytes()).decode()
    patch = {"webhooks": [{"name": "coupons.shop.example.com", "clientConfig": {"caBundle": bundle}}]}
    call("PATCH", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/shop", patch)


@kopf.on.startup()
def start(settings, **_):
    leader_election.acquire()
    register_new_certificate()
    settings.admission.server = kopf.WebhookServer(addr="0.0.0.0", port=9443, certfile=CERTIFICATE, pkeyfile=KEY)


@kopf.on.cleanup(errors=kopf.ErrorsMode.IGNORED)
def stop(**_):
    leader_election.release()


@kopf.on.validate("shop.example.com", "coupons")
def validate(spec, **_):
    if spec["percent"] > 50:
        raise kopf.AdmissionError("a coupon gives at most 50 percent")


@kopf.on.create("shop.example.com", "coupons")
def publish(name, namespace, spec, patch, **_):
    config_map = {"metadata": {"name": f"coupon-{name}"}, "data": {"percent": str(spec["percent"])}}
    kopf.append_owner_reference(config_map)
    call("POST", f"/api/v1/namespaces/{namespace}/configmaps", config_map)
    patch.status["phase"] = "Published"

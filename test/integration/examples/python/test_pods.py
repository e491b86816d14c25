"""Tests against a real API server: python3 -m pytest test_pods.py"""

import json
import os
import subprocess

import pytest


@pytest.fixture(scope="session")
def control_plane():
    command = ["coxswain", "control-plane", "--nodes=1", "--output=json", "--exit-with-parent"]
    # Leaving the "with" block closes standard input, which stops the control plane.
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        yield json.loads(process.stdout.readline())


@pytest.fixture
def kubectl(control_plane):
    """Runs kubectl. The cluster is reset after each test."""

    def run(*args):
        env = {**os.environ, "KUBECONFIG": control_plane["kubeconfig"]}
        return subprocess.run(["coxswain", "kubectl", *args], env=env, check=True, capture_output=True, text=True).stdout

    yield run
    run("create", "--raw=/coxswain/v1/reset", "-f", "/dev/null")


def test_a_pod_runs(kubectl):
    kubectl("run", "web", "--image=nginx")
    kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=60s")


def test_the_cluster_was_reset(kubectl):
    assert kubectl("get", "pods", "--output=name") == ""

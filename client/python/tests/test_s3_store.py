import os
import socket
import subprocess

import pytest
from waiting import until

from caxton import Client
from caxton.store import S3Store

pytestmark = pytest.mark.long


@pytest.fixture
def s3(tmp_path, monkeypatch):
    """A client of a private MinIO server, to which all AWS settings point."""
    boto3 = pytest.importorskip("boto3")
    program = os.environ.get("MINIO") or pytest.skip("$MINIO does not name a MinIO server")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    for name in list(os.environ):
        if name.startswith("AWS_") or name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    for name, value in {
        "AWS_ENDPOINT_URL": f"http://{address}",
        "AWS_ACCESS_KEY_ID": "tester",
        "AWS_SECRET_ACCESS_KEY": "test-secret",
        "AWS_DEFAULT_REGION": "us-east-1",
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_CONFIG_FILE": os.devnull,
        "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
    }.items():
        monkeypatch.setenv(name, value)
    settings = {
        "HOME": str(tmp_path),
        "MINIO_ROOT_USER": "tester",
        "MINIO_ROOT_PASSWORD": "test-secret",
        "MINIO_UPDATE": "off",
        "MINIO_CALLHOME_ENABLE": "off",
        "MINIO_BROWSER": "off",
    }
    log = tmp_path / "minio.log"
    command = [program, "server", tmp_path / "data", "--address", address]
    with log.open("w") as output:
        server = subprocess.Popen(command, env=settings, stdout=output, stderr=output)
    try:
        until(lambda: f"API: http://{address}" in log.read_text(), f"MinIO (see {log})")
        yield boto3.Session().client("s3", endpoint_url=f"http://{address}")
    finally:
        server.kill()
        server.wait()


def test_a_bucket_holds_large_values(caxton_server, s3):
    s3.create_bucket(Bucket="objects")
    with Client(store="s3://objects/a/b/?addressing=path") as client:
        client.documents.put_sync("large", bytes(3_000_000))
        assert client.documents.get_sync("large").data == bytes(3_000_000)
        (stored,) = s3.list_objects_v2(Bucket="objects")["Contents"]
        assert stored["Key"][:-64] == "a/b/"
        s3.delete_object(Bucket="objects", Key=stored["Key"])
        with pytest.raises(OSError, match="missing"):
            client.documents.get_sync("large")
    with pytest.raises(OSError, match=r"s3://absent.*NoSuchBucket"):
        S3Store("s3://absent").put("name", b"")
    with pytest.raises(PermissionError):
        S3Store("s3://objects", aws_access_key_id="tester", aws_secret_access_key="typo").get("a")

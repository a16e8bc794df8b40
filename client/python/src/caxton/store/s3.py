"""An object store in an S3 bucket. It needs the extra caxton-sdk[s3]."""

import base64
import hashlib
import importlib
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

_URL = re.compile(r"s3://([^/?]+)(?:/([^?]*?))?/*(?:\?addressing=(path|virtual))?")


class S3Store:
    """Keeps objects under s3://BUCKET/FOLDER, optionally with ?addressing=path or virtual.

    `options` are arguments of `boto3.client`, such as `endpoint_url`. Everything else comes from
    the standard AWS settings.
    """

    def __init__(self, url: str, **options: Any) -> None:
        parts = _URL.fullmatch(url)
        if parts is None:
            raise ValueError(f"{url!r} must be s3://BUCKET/FOLDER[?addressing=path|virtual]")
        try:
            self._boto3 = importlib.import_module("boto3")
        except ImportError as missing:
            raise ImportError("an S3 store needs boto3. Install the SDK's extra 's3'") from missing
        config = importlib.import_module("botocore.config").Config(
            s3={"addressing_style": parts[3]} if parts[3] else None,
            # Many compatible servers reject the newer checksums.
            request_checksum_calculation="when_required",
        )
        self._url = url
        self._bucket = parts[1]
        self._prefix = f"{parts[2]}/" if parts[2] else ""
        self._options = {"config": config, **options}
        self._clients: dict[int, Any] = {}

    def put(self, name: str, content: bytes) -> None:
        # Buckets with Object Lock reject uploads without a checksum.
        md5 = base64.b64encode(hashlib.md5(content, usedforsecurity=False).digest()).decode()
        key = self._prefix + name
        with self._client() as s3:
            s3.put_object(Bucket=self._bucket, Key=key, Body=content, ContentMD5=md5)

    def get(self, name: str) -> bytes | None:
        with self._client() as s3:
            try:
                response = s3.get_object(Bucket=self._bucket, Key=self._prefix + name)
            except s3.exceptions.NoSuchKey:
                return None
            return bytes(response["Body"].read())

    @contextmanager
    def _client(self) -> Iterator[Any]:
        """Yields this process's client, because connections cannot be shared across a fork."""
        try:
            if os.getpid() not in self._clients:
                self._clients[os.getpid()] = self._boto3.Session().client("s3", **self._options)
            yield self._clients[os.getpid()]
        except Exception as error:
            metadata = (getattr(error, "response", None) or {}).get("ResponseMetadata", {})
            kind = PermissionError if metadata.get("HTTPStatusCode") == 403 else OSError
            raise kind(f"{self._url}: {error}") from error

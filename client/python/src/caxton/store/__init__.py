"""Object stores, which hold the values that are too large for the cluster."""

from caxton.store.folder import FolderStore
from caxton.store.references import ObjectStore
from caxton.store.s3 import S3Store

__all__ = ["FolderStore", "ObjectStore", "S3Store"]

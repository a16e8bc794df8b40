"""Object stores, which hold the values that are too large for the cluster."""

from caxton.store.folder import FolderStore
from caxton.store.references import ObjectStore, References

__all__ = ["FolderStore", "ObjectStore", "References"]

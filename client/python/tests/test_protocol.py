"""Checks the packaged descriptors. Run this file as a script to regenerate them."""

import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from google.protobuf import descriptor_pool
from google.protobuf.descriptor_pb2 import FileDescriptorSet

ROOT = Path(__file__).resolve().parents[1]
PACKAGE = ROOT / "src/caxton/_protocol"
PROTOS = ROOT.parents[1] / "proto/src/main/proto"
INTERNAL = {"backup", "kept", "node", "record", "snapshot"}


def compile_protos():
    files = sorted(str(f) for f in PROTOS.rglob("*.proto") if f.stem not in INTERNAL)
    with tempfile.TemporaryDirectory() as folder:
        out = Path(folder, "out")
        protoc = [sys.executable, "-m", "grpc_tools.protoc", f"-I{PROTOS}", f"-I{PACKAGE}"]
        subprocess.run(
            [*protoc, "--include_imports", f"-o{out}", *files, "status.proto"], check=True
        )
        compiled = FileDescriptorSet.FromString(out.read_bytes())
    # The SDK reads no other custom options, and each runtime supplies its own descriptor.proto.
    for file in compiled.file:
        if file.name != "caxton/v1/errors.proto":
            file.DiscardUnknownFields()
    return FileDescriptorSet(file=[f for f in compiled.file if f.package != "google.protobuf"])


def test_descriptors_match_the_protos():
    packaged = FileDescriptorSet.FromString((PACKAGE / "descriptors.binpb").read_bytes())
    matches = packaged == compile_protos()
    assert matches, f"the protos have changed; run: python {__file__}"


def test_the_default_pool_is_untouched():
    from caxton._protocol import pb

    assert pb.NewTask(id="a").id == "a"
    with pytest.raises(KeyError):
        descriptor_pool.Default().FindMessageTypeByName("caxton.v1.NewTask")


def test_the_class_of_a_field_outlives_its_messages():
    """A new process has not used the class in any other way."""
    program = """
import gc, weakref
from caxton._protocol import pb
field_class = weakref.ref(type(pb.RunItem().awaits))
gc.collect()
assert field_class()
"""
    subprocess.run([sys.executable, "-c", program], check=True)


if __name__ == "__main__":
    (PACKAGE / "descriptors.binpb").write_bytes(compile_protos().SerializeToString())

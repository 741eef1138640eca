"""Speaks gRPC to the driver. Requests and replies are dicts with the names of csi.proto."""
import functools
import os
import subprocess

from support import ROOT, Failed, Skipped, check, check_equal

PROTOCOLS = os.path.join(ROOT, "cli", "kube", "csi")


class Refused(Failed):
    def __init__(self, code, text):
        super().__init__(f"{code}: {text}")
        self.code, self.text = code, text


@functools.cache
def protocol_files():
    try:
        from google.protobuf import descriptor_pb2
        described = subprocess.run(
            ["protoc", "-I", PROTOCOLS, "--include_imports", "--descriptor_set_out=/dev/stdout",
             "csi.proto", "registration.proto"], check=True, capture_output=True).stdout
    except (ImportError, FileNotFoundError) as error:
        raise Skipped("needs protoc and python3-protobuf") from error
    return descriptor_pb2.FileDescriptorSet.FromString(described).file


@functools.cache
def methods():
    """By name: the path of the call, and the classes of its request and its reply."""
    files = protocol_files()
    from google.protobuf import descriptor_pool, message_factory
    pool = descriptor_pool.DescriptorPool()
    for file in files:
        pool.Add(file)
    make = message_factory.MessageFactory(pool).GetPrototype
    return {method.name: (f"/{service.full_name}/{method.name}", make(method.input_type),
                          make(method.output_type))
            for file in files
            for service in pool.FindFileByName(file.name).services_by_name.values()
            for method in service.methods}


def capability(flags=(), group="", mode="MULTI_NODE_MULTI_WRITER"):
    return {"mount": {"mount_flags": list(flags), "volume_mount_group": group},
            "access_mode": {"mode": mode}}


class Plugin:
    def __init__(self, place):
        """place() is the path of the socket. Each call connects anew, as kubelet does."""
        os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"
        self.place, self.methods = place, methods()

    def call(self, name, request=None, seconds=300):
        import grpc
        from google.protobuf import json_format
        path, request_type, reply_type = self.methods[name]
        try:
            socket = os.open(self.place(), os.O_PATH)  # its path may be too long for a socket
        except OSError as error:
            raise Refused("UNAVAILABLE", str(error)) from None
        try:
            with grpc.insecure_channel(f"unix:/proc/self/fd/{socket}",
                                       [("grpc.use_local_subchannel_pool", 1),
                                        ("grpc.enable_http_proxy", 0)]) as channel:
                sent = json_format.ParseDict(request or {}, request_type()).SerializeToString()
                reply = reply_type.FromString(channel.unary_unary(path)(sent, timeout=seconds))
        except grpc.RpcError as error:
            raise Refused(error.code().name, error.details()) from None
        finally:
            os.close(socket)
        return json_format.MessageToDict(reply, preserving_proto_field_name=True)

    def attempt(self, name, request=None, harmless=("UNAVAILABLE", "ABORTED")):
        """The reply in a list, or an empty list after one of these refusals."""
        try:
            return [self.call(name, request)]
        except Refused as refusal:
            check(refusal.code in harmless, f"{name}: {refusal}")
            return []

    def refuses(self, name, request, code, words=""):
        try:
            reply = self.call(name, request)
        except Refused as refusal:
            check_equal(refusal.code, code, f"the code of {name} ({refusal.text})")
            check(words in refusal.text, f"{name} does not say {words!r}: {refusal.text}")
            return
        raise Failed(f"{name} has answered {reply} to {request}")

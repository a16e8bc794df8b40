import base64


def keys(*ids, wrong=False):
    """Returns the text of a key file whose keys follow from their ids."""
    filler = b"x" if wrong else b"."
    return "".join(
        f"{id}={base64.b64encode(id.encode().ljust(32, filler)).decode()}\n"
        for id in ("fingerprint", *ids)
    )

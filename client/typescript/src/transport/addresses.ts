const ADDRESS = /^(?:(?:http|grpc|tcp|dns):\/\/)?(\[[\w:.%]+\]|[^\s:/@[\]]+)(?::(\d{1,5}))?\/?$/;

/** Parses an address list in the forms that every SDK and the CLI accept. */
export function parseAddresses(text: string): string[] {
  const addresses = text
    .split(/[,;]/)
    .filter((address) => address.trim())
    .map((address) => {
      const [, host, port = "7001"] = ADDRESS.exec(address.trim()) ?? [];
      if (!host || Number(port) > 65_535)
        throw new TypeError(`the address is '${address}', but must have the form host:port`);
      return `${host}:${Number(port)}`;
    });
  if (addresses.length === 0)
    throw new TypeError(`the address list '${text}' must contain at least one host:port`);
  return [...new Set(addresses)];
}

import { zonesOf } from '../names.ts';
import type { Block } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

export interface ListenKey {
  readonly zones: readonly string[];
  readonly port: number;
}

/**
 * Parses the key of a server block, such as `example.org:1053`, `dns://.:53` or `10.0.0.0/24`, into zones and a port.
 */
export function listenKey(block: Block, text: string, defaultPort: number): ListenKey {
  const scheme = /^([a-z0-9]+):\/\//.exec(text)?.[1] ?? 'dns';
  if (scheme !== 'dns')
    throw new CorefileError(
      block,
      `"${text}": serving ${scheme} is not supported; use "${text.replace(/^[a-z0-9]+:\/\//, '')}" for plain DNS`,
    );
  const [, name = '', portText] = /^(.*?)(?::(\d*))?$/.exec(text.replace(/^dns:\/\//, '')) ?? [];
  const port = portText === undefined || portText === '' ? defaultPort : Number(portText);
  const zones = zonesOf(name);
  if (zones === undefined)
    throw new CorefileError(block, `"${text}" is not a zone with an optional port, such as example.org or .:53`);
  if (port < 1 || port > 65_535) throw new CorefileError(block, `"${text}": ${port} is not a valid port`);
  return { zones, port };
}

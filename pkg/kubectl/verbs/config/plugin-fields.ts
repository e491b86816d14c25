import { isJsonObject, type JsonObject, jsonObjects } from '../../../base/json.ts';
import { rejectIf } from '../../failure.ts';
import { list, many, on, text } from '../../flags/flag.ts';
import type { Flags } from '../../flags/flags.ts';
import type { Fields } from '../../kubeconfig/kubeconfig.ts';

export const pluginFlags = {
  'auth-provider': text(),
  'auth-provider-arg': list(),
  'exec-api-version': text(),
  'exec-arg': list(),
  'exec-command': text(),
  'exec-env': many(),
  'exec-interactive-mode': text(),
  'exec-provide-cluster-info': on(),
};

/** Applies the `key=value` and `key-` of a flag. */
function withPairs(
  flags: Flags,
  flag: string,
  before: readonly (readonly [string, unknown])[],
): ReadonlyMap<string, unknown> {
  const pairs = new Map(before);
  for (const pair of flags.all(flag)) {
    const at = pair.indexOf('=');
    rejectIf([at < 1 && !/.-$/.test(pair), `invalid ${flag} format: ${pair}`]);
    if (at < 1) pairs.delete(pair.slice(0, -1));
    else pairs.set(pair.slice(0, at), pair.slice(at + 1));
  }
  return pairs;
}

function execOf(flags: Flags, before: JsonObject): Fields {
  const mode = flags.text('exec-interactive-mode', 'Never');
  rejectIf([
    !['IfAvailable', 'Never', 'Always'].includes(mode),
    'invalid interactive mode type, can be only IfAvailable, Never, Always',
  ]);
  const env = withPairs(
    flags,
    'exec-env',
    jsonObjects(before['env']).map(({ name, value }) => [String(name), value]),
  );
  return {
    ...before,
    ...(flags.has('exec-command') && { command: flags.text('exec-command'), args: null }),
    ...(flags.has('exec-api-version') && { apiVersion: flags.text('exec-api-version') }),
    ...(flags.has('exec-arg') && { args: flags.all('exec-arg') }),
    ...(flags.has('exec-env') && { env: [...env].map(([name, value]) => ({ name, value })) }),
    ...(flags.has('exec-interactive-mode') && { interactiveMode: mode }),
    ...(flags.has('exec-provide-cluster-info') && { provideClusterInfo: flags.on('exec-provide-cluster-info') }),
  };
}

/** Returns a user's `exec` and `auth-provider` as the flags of `set-credentials` change them. */
export function pluginFields(flags: Flags, { exec, 'auth-provider': provider }: Fields = {}): Fields {
  const old = isJsonObject(provider) ? provider : {};
  const name = flags.text('auth-provider') ?? old['name'];
  const kept = name === old['name'] && isJsonObject(old['config']) ? old['config'] : {};
  const config = Object.fromEntries(withPairs(flags, 'auth-provider-arg', Object.entries(kept)));
  return {
    ...((isJsonObject(exec) || flags.has('exec-command')) && { exec: execOf(flags, isJsonObject(exec) ? exec : {}) }),
    ...(name !== undefined && { 'auth-provider': { name, config } }),
  };
}

import { toBase64 } from '../../base64.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf, unsupported } from '../../failure.ts';
import { on } from '../../flags/flag.ts';
import { goBoolean } from '../../../base/flags/scan-flags.ts';
import { entryFields, type EntryFieldType, type Kubeconfig, type ListName } from '../../kubeconfig/kubeconfig.ts';
import { changeConfig } from './change-config.ts';
import { withEntry } from './entries.ts';

const lists: readonly string[] = ['clusters', 'contexts', 'users'] satisfies readonly ListName[];

function typedValue({ flags }: Call, path: string, type: EntryFieldType | undefined, value: string): unknown {
  if (type === 'string') return value;
  if (type === 'boolean') {
    rejectIf([
      value !== '' && goBoolean(value) === undefined,
      `strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`,
    ]);
    return goBoolean(value);
  }
  if (type !== 'bytes') throw unsupported(`setting ${path}`, 'use a string, boolean or data field, or edit the file');
  if (flags.on('set-raw-bytes')) return toBase64(value);
  const wrong = value.search(/[^A-Za-z\d+/=\r\n]/);
  const joined = value.replace(/[\r\n]/g, '');
  const at = wrong < 0 ? joined.length - (joined.length % 4) : wrong;
  rejectIf([
    wrong >= 0 || joined.length % 4 !== 0,
    `error decoding input value: illegal base64 data at input byte ${String(at)}`,
  ]);
  return joined;
}

/** Upstream prints its Go map of pointers. Their addresses differ on every run, so we print a placeholder. */
function mapText(config: Kubeconfig, list: ListName): string {
  const entries = [...config[list].keys()].sort().map((name) => `${name}:0x0`);
  return `map[${entries.join(' ')}]`;
}

/** Sets `current-context` or a path such as `contexts.NAME.FIELD`, where NAME may contain dots. Undefined unsets it. */
function withProperty(call: Call, config: Kubeconfig, path: string, value: string | undefined): Kubeconfig {
  if (path === 'current-context') return { ...config, currentContext: value ?? '' };
  const [first = '', ...rest] = path.split('.');
  if (first === 'preferences' || first === 'extensions') throw unsupported(`changing ${first}`, 'edit the file');
  rejectIf([!lists.includes(first), `unable to parse ${path} after [] at api.Config`]);
  const list = first as ListName;
  const at = rest.findIndex((part, index) => index > 0 && Object.hasOwn(entryFields[list], part));
  const name = (at < 0 ? rest : rest.slice(0, at)).join('.');
  if (at < 0 && value === undefined)
    return { ...config, [list]: new Map([...config[list]].filter(([other]) => name !== '' && other !== name)) };
  // Without a known field, the whole rest of the path is the name of an entry.
  rejectIf([at < 0, `can't set a map to a value: ${mapText(config, list)}`]);
  const field = rest[at] ?? '';
  if (at >= 0 && at < rest.length - 1) throw unsupported(`changing ${path}`, 'use set-credentials, or edit the file');
  rejectIf([value === undefined && !config[list].has(name), `current map key \`${name}\` is invalid`]);
  const typed = value === undefined ? undefined : typedValue(call, path, entryFields[list][field], value);
  return withEntry(config, list, name, { [field]: typed });
}

async function write(call: Call, value: string | undefined): Promise<undefined> {
  const [path = ''] = call.flags.args;
  await changeConfig(call, (config) => withProperty(call, config, path, value));
  call.terminal.out(`Property ${JSON.stringify(path)} ${value === undefined ? 'unset' : 'set'}.\n`);
  return undefined;
}

export const setProperty: Command = {
  summary: 'Set an individual value in a kubeconfig file',
  usage: 'PROPERTY_NAME PROPERTY_VALUE',
  flags: { 'set-raw-bytes': on() },
  run: (call) => {
    const [, value, ...more] = call.flags.args;
    if (value === undefined || more.length > 0)
      throw new Failure(`error: Unexpected args: [${call.flags.args.join(' ')}]`);
    return write(call, value);
  },
};

export const unsetProperty: Command = {
  summary: 'Unset an individual value in a kubeconfig file',
  usage: 'PROPERTY_NAME',
  flags: {},
  run: (call) => {
    if (call.flags.args.length !== 1) throw new Failure(`error: Unexpected args: [${call.flags.args.join(' ')}]`);
    return write(call, undefined);
  },
};

import type { OptionRow } from '../../base/options.ts';

const flag = (name: string, description: string, short?: string): OptionRow => ({
  name,
  type: 'bool',
  description,
  ...(short !== undefined && { short }),
});
const text = (name: string, description: string, short?: string, value?: string): OptionRow => ({
  name,
  type: 'string',
  description,
  ...(short !== undefined && { short }),
  ...(value !== undefined && { default: value }),
});

/** Global flags, which come before the command as in upstream. */
export const globalRows: readonly OptionRow[] = [
  text(
    'runtime-endpoint',
    "Socket of the container runtime. Defaults to the one in the configuration file, or else containerd's.",
    'r',
  ),
  text('image-endpoint', 'Must equal --runtime-endpoint if set.', 'i'),
  {
    name: 'timeout',
    short: 't',
    type: 'duration',
    default: '20s',
    description: 'Timeout for runtime calls. Pulls may take up to 30 minutes.',
  },
  text('config', 'Configuration file.', 'c', '/etc/crictl.yaml'),
  { ...flag('debug', '', 'D'), description: 'No additional output is printed.', ignored: true },
];

export const output = (value: string): OptionRow => text('output', 'Output format: json, yaml or table.', 'o', value);
const quiet = flag('quiet', 'Print only IDs.', 'q');
const whole = flag('no-trunc', 'Do not truncate IDs.');
const id = text('id', 'Filter by ID prefix.');
const label: OptionRow = { name: 'label', type: 'list', description: 'Filter by label, as key=value.' };
const name = text('name', 'Filter by name, as a regular expression.');
const namespace = text('namespace', 'Filter by pod namespace, as a regular expression.');
const newest: readonly OptionRow[] = [
  flag('latest', 'Show only the most recent one.', 'l'),
  { name: 'last', short: 'n', type: 'int', default: '0', description: 'Show only the N most recent ones.' },
];

const listRows = [output('table'), quiet, whole, id, label, name, namespace, ...newest];
const podOfContainer = text('pod', 'Filter by pod ID prefix.', 'p');

export const optionRows = {
  ps: [
    ...listRows,
    flag('all', 'Include containers that are not running.', 'a'),
    podOfContainer,
    text('state', 'Filter by state: created, running, exited or unknown.', 's'),
    text('image', 'Filter by image.'),
  ],
  pods: [...listRows, text('state', 'Filter by state: ready or notready.', 's')],
  images: [output('table'), quiet, whole, flag('digests', 'Show digests.')],
  stats: [
    output('table'),
    id,
    label,
    podOfContainer,
    flag('all', 'Include containers that are not running.', 'a'),
    { name: 'seconds', short: 's', type: 'int', default: '1', description: 'Sample CPU usage for this many seconds.' },
  ],
  inspect: [output('json')],
  logs: [
    flag('follow', 'Follow the log.', 'f'),
    { name: 'tail', type: 'int', default: '-1', description: 'Number of lines to show from the end; -1 shows all.' },
    flag('timestamps', 'Show timestamps.', 't'),
    flag('previous', 'Show the log of the previous container instance.', 'p'),
    text('since', 'Show logs since this time, or for a duration such as 10m.'),
    {
      name: 'limit-bytes',
      type: 'int',
      default: '0',
      description: 'Maximum number of bytes to show; 0 means no limit.',
    },
  ],
  exec: [
    flag('interactive', 'Keep standard input open.', 'i'),
    flag('tty', 'Allocate a terminal.', 't'),
    { ...flag('sync', '', 's'), description: 'Output is always that of the command, in order.', ignored: true },
  ],
  attach: [flag('stdin', 'Keep standard input open.', 'i'), flag('tty', "Use the container's terminal.", 't')],
  stop: [
    {
      name: 'timeout',
      short: 't',
      type: 'int',
      default: '0',
      description: 'Seconds to wait before killing the container.',
    },
  ],
  remove: [flag('all', 'Remove all.', 'a'), flag('force', 'Stop it first if it is running.', 'f')],
  rmi: [flag('all', 'Remove all.', 'a'), flag('prune', 'Remove all unused images.', 'q')],
  pull: [text('creds', 'Registry credentials, as USER or USER:PASSWORD.'), text('auth', 'Base64 of USER:PASSWORD.')],
} as const satisfies Readonly<Record<string, readonly OptionRow[]>>;

import type { OptionRow } from '../../base/options.ts';

const flag = (name: string, prose: string, short?: string): OptionRow => ({
  name,
  type: 'bool',
  prose,
  ...(short !== undefined && { short }),
});
const text = (name: string, prose: string, short?: string, value?: string): OptionRow => ({
  name,
  type: 'string',
  prose,
  ...(short !== undefined && { short }),
  ...(value !== undefined && { default: value }),
});

/** Before the command, as upstream has them. */
export const globalRows: readonly OptionRow[] = [
  text(
    'runtime-endpoint',
    "Socket of the container runtime; else that of the configuration file, else containerd's.",
    'r',
  ),
  text('image-endpoint', 'Accepted when it is the same socket.', 'i'),
  {
    name: 'timeout',
    short: 't',
    type: 'duration',
    default: '20s',
    prose: 'Longest wait for an answer. Pulls may take half an hour.',
  },
  text('config', 'Configuration file.', 'c', '/etc/crictl.yaml'),
  { ...flag('debug', '', 'D'), prose: 'No more is printed.', ignored: true },
];

export const output = (value: string): OptionRow => text('output', 'json, yaml or table.', 'o', value);
const quiet = flag('quiet', 'Print ids only.', 'q');
const whole = flag('no-trunc', 'Print whole ids.');
const id = text('id', 'With an id that begins so.');
const label: OptionRow = { name: 'label', type: 'list', prose: 'With this label: key=value.' };
const name = text('name', 'With a name that matches this regular expression.');
const namespace = text('namespace', 'Of pods in a namespace that matches this regular expression.');
const newest: readonly OptionRow[] = [
  flag('latest', 'The newest one only.', 'l'),
  { name: 'last', short: 'n', type: 'int', default: '0', prose: 'The newest ones: so many.' },
];

const listRows = [output('table'), quiet, whole, id, label, name, namespace, ...newest];
const podOfContainer = text('pod', 'Of the pod whose id begins so.', 'p');

export const optionRows = {
  ps: [
    ...listRows,
    flag('all', 'Show the ended ones too.', 'a'),
    podOfContainer,
    text('state', 'created, running, exited or unknown.', 's'),
    text('image', 'Made of this image.'),
  ],
  pods: [...listRows, text('state', 'ready or notready.', 's')],
  images: [output('table'), quiet, whole, flag('digests', 'Show digests.')],
  stats: [
    output('table'),
    id,
    label,
    podOfContainer,
    flag('all', 'Show the ended ones too.', 'a'),
    { name: 'seconds', short: 's', type: 'int', default: '1', prose: 'Measure the processor for so long.' },
  ],
  inspect: [output('json')],
  logs: [
    flag('follow', 'Go on with what is written.', 'f'),
    { name: 'tail', type: 'int', default: '-1', prose: 'The last lines only; -1 shows all.' },
    flag('timestamps', 'Put the time before each line.', 't'),
    flag('previous', 'Of the container that ended before this one.', 'p'),
    text('since', 'Written later than this time, or within a duration such as 10m.'),
    { name: 'limit-bytes', type: 'int', default: '0', prose: 'No more than this; 0 sets no limit.' },
  ],
  exec: [
    flag('interactive', 'Pass standard input on.', 'i'),
    flag('tty', 'Give the command a terminal.', 't'),
    { ...flag('sync', '', 's'), prose: 'The output is always that of the command, in order.', ignored: true },
  ],
  attach: [flag('stdin', 'Pass standard input on.', 'i'), flag('tty', 'The container has a terminal.', 't')],
  stop: [{ name: 'timeout', short: 't', type: 'int', default: '0', prose: 'Seconds until it is killed.' }],
  remove: [flag('all', 'Remove all.', 'a'), flag('force', 'Stop it first.', 'f')],
  rmi: [flag('all', 'Remove all.', 'a'), flag('prune', 'Remove those that no container uses.', 'q')],
  pull: [text('creds', 'USER or USER:PASSWORD of the registry.'), text('auth', 'Base64 of USER:PASSWORD.')],
} as const satisfies Readonly<Record<string, readonly OptionRow[]>>;

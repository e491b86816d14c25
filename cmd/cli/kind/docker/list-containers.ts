/** `docker ps`, with the nodes after the engine's containers. */
import { attempt } from '../../../../pkg/base/errors.ts';
import type { CommandLine } from '../../command-line.ts';
import { formatObject } from './format.ts';
import { containerStates, kindNetwork, portBindings, readStates, type NodeContainer } from './node-containers.ts';

const defaultFormat = String.raw`table {{.ID}}\t{{.Image}}\t{{.Command}}\t{{.RunningFor}}\t{{.Status}}\t{{.Ports}}\t{{.Names}}`;
const statusTexts = { running: 'Up', paused: 'Up (Paused)', exited: 'Exited' };
const titles = { ID: 'CONTAINER ID', RunningFor: 'CREATED' };

function matches(container: NodeContainer, state: string, key: string, value: string): boolean {
  const { id, name, image, labels } = container;
  if (key === 'label') return Object.entries(labels).some((label) => value === label[0] || value === label.join('='));
  if (key === 'name') return [name, `/${name}`].some((text) => attempt(() => new RegExp(value).test(text)));
  if (key === 'id') return id.startsWith(value);
  if (key === 'ancestor') return value === image;
  return (key === 'status' && value === state) || (key === 'network' && value === kindNetwork);
}

/** As in Docker, all labels must match, and one value of each other filter. */
function passes(container: NodeContainer, state: string, filters: readonly string[]): boolean {
  const pairs = filters.map((filter) => filter.split(/=(.*)/s));
  return pairs.every(([key = '', value = '']) =>
    key === 'label'
      ? matches(container, state, key, value)
      : pairs.some(([other, choice = '']) => other === key && matches(container, state, key, choice)),
  );
}

/** Returns the lines for the nodes. `needsTitles` adds those of a table's columns. */
export async function containerLines(
  all: readonly NodeContainer[],
  line: CommandLine,
  needsTitles: boolean,
): Promise<readonly string[]> {
  const filters = line.all('filter') ?? [];
  const isQuiet = line.boolean('quiet') === true;
  // Scripts pass all IDs to commands that the engine runs, such as "docker stop".
  if (isQuiet && filters.length === 0) return [];
  const given = line.text('format') ?? 'table';
  const format = isQuiet ? '{{.ID}}' : given === 'table' ? defaultFormat : given;
  const isTable = format.startsWith('table');
  const template = format
    .replace(/^table */, '')
    .replaceAll('\\t', isTable ? '   ' : '\t')
    .replaceAll('\\n', '\n');
  const showsStopped = line.boolean('all') === true || filters.some((filter) => filter.startsWith('status='));
  const candidates = all.filter((each) => containerStates.some((state) => passes(each, state, filters)));
  const stateOf = await readStates(candidates);
  const lines: string[] = [];
  for (const container of candidates) {
    const { id, name, image, labels } = container;
    const State = stateOf(container);
    if (!passes(container, State, filters) || (State === 'exited' && !showsStopped)) continue;
    const ports = (await portBindings(container)).map(({ port, HostIp, HostPort }) => `${HostIp}:${HostPort}->${port}`);
    const row = {
      ID: line.boolean('no-trunc') === true ? id : id.slice(0, 12),
      Image: image,
      Command: '"coxswain"',
      RunningFor: '-',
      State,
      Status: statusTexts[State],
      Ports: ports.join(', '),
      Names: name,
      Networks: kindNetwork,
      Labels: Object.entries(labels)
        .map((label) => label.join('='))
        .join(),
    };
    const upperCase = Object.fromEntries(Object.keys(row).map((key) => [key, key.toUpperCase()]));
    if (isTable && needsTitles && lines.length === 0) lines.push(formatObject(template, { ...upperCase, ...titles }));
    lines.push(formatObject(template, row, labels));
  }
  return lines;
}

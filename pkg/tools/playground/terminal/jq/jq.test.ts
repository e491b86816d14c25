import { VirtualClock } from '../../../../base/clock.ts';
import { runExecutable } from '../../../../libraries/simulator/process.ts';
import { Workstation } from '../workstation.ts';
import { jq } from './jq.ts';

const list = JSON.stringify({
  items: [
    { name: 'b', size: 2, labels: { 'app.io/x': 'y' }, env: [{ key: 'YWRh' }, {}] },
    { name: 'a', size: 1 },
  ],
});

async function run(args: readonly string[], text = list): Promise<string> {
  const unused = (): never => {
    throw new Error('unused');
  };
  const storage = { load: () => undefined, save: unused };
  const workstation = new Workstation({ clock: new VirtualClock(0), storage, connect: unused, edit: unused });
  const chunks = [text];
  let output = '';
  const out = (more: string): void => void (output += more);
  const system = workstation.createSystem(new AbortController().signal, out);
  const input = { read: async () => chunks.shift() };
  const code = await runExecutable(jq, {
    argv: ['jq', ...args],
    env: new Map(),
    cwd: '/',
    input,
    out,
    err: out,
    system,
  });
  return `${output.trim().replaceAll('\n', ' ')}${code === 0 ? '' : ` (${code})`}`;
}

// The expected values are those of jq 1.6.
test.each([
  ['.items[].labels."app.io/x"', '"y" null'],
  ['.items[].labels["app.io/x"]', '"y" null'],
  ['.items[].env[]?.key', '"YWRh" null'],
  ['.items[] | select(.name | contains("a")).size', '1'],
  ['.items[] | select(.size > 1 and .name != "c") | {name, n: (.env | length)}', '{"name":"b","n":2}'],
  ['.items[0].labels | to_entries[] | "\\(.key)=\\(.value)"', '"app.io/x=y"'],
  ['.items[0] | keys', '["env","labels","name","size"]'],
  ['.items | sort_by(.size) | map(.name) | join(",")', '"a,b"'],
  ['.items | group_by(.size > 0) | map(length)', '[2]'],
  ['[.items[].size] | add, max, reverse', '3 2 [1,2]'],
  ['.items[1] | paths | join(".")', '"name" "size"'],
  ['.items[0].env[0] | map_values(@base64d)', '{"key":"ada"}'],
  ['.items[] | [.name, .size] | @tsv, @csv', '"b\\t2" "\\"b\\",2" "a\\t1" "\\"a\\",1"'],
  ['del(.items[0], .items[].name)', '{"items":[{"size":1}]}'],
  ['.items[1] | .size += 4 | .new.deep = true | .name |= ascii_upcase', '{"name":"A","size":5,"new":{"deep":true}}'],
  ['.missing.deep[0] // "default"', '"default"'],
  ['.items[-1].name, (.items[:1] | length)', '"a" 1'],
  ['[.. | .key? // empty]', '["YWRh"]'],
  ['reduce .items[] as $item (0; . + $item.size)', '3'],
  ['.items[] | if .size == 1 then "one" elif .size == 2 then "two" else "many" end', '"two" "one"'],
  [
    '.items | any(.size == 2), all(has("env")), (.[1] | with_entries(select(.key == "name")))',
    'true false {"name":"a"}',
  ],
  ['def twice(f): f | f; .items[0].size | twice(. * 3)', '18'],
])('%s', async (filter, expected) => expect(await run(['-c', filter])).toBe(expected));

test('reads several documents, variables and output options', async () => {
  expect(await run(['-rs', '--arg', 'x', 'z', 'map(.a) + [$x] | .[]'], '{"a":"x"}\n{"a":"y}"}')).toBe('x y} z');
  expect(await run(['-e', '.missing'])).toBe('null (1)');
});

test.each([
  [['.items('], /syntax error.* \(3\)$/],
  [['tostream'], /tostream\/0 is not defined.* \(3\)$/],
  [['.items.name'], /Cannot index array with "name" \(5\)$/],
  [['--stream', '.'], /unsupported option: --stream.* \(2\)$/],
  [['def f: f; f'], /\(5\)$/],
])('rejects %j', async (args, expected) => expect(await run(args)).toMatch(expected));

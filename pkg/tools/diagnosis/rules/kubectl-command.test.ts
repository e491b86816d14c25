import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { kubectlCommand } from './kubectl-command.ts';

test('values are quoted where a shell would interpret them', () => {
  const flags = { patch: '{"a":"$(id)"}', 'from-literal': ['a=', 'b='], overwrite: true, absent: undefined } as const;
  expect(kubectlCommand({ verb: 'patch', operands: ['pod/a'], flags, namespace: 'shop' })).toBe(
    `kubectl patch pod/a --patch='{"a":"$(id)"}' --from-literal=a= --from-literal=b= --overwrite --namespace=shop`,
  );
});

test.each(['a$(id)', 'a;id', 'a b', 'a\nid', '--server=https://example.com', '-f', ''])(
  'there is no command for the operand %j',
  (operand) => expect(kubectlCommand({ verb: 'uncordon', operands: [operand] })).toBeUndefined(),
);

test.each(["'; id; '", '\\', '\u001b[2K', '\n', '\u202e', '\u2019'])('there is no command for the value %j', (patch) =>
  expect(kubectlCommand({ verb: 'patch', operands: ['pod/a'], flags: { patch } })).toBeUndefined(),
);

test('no diagnosis builds a command from a template', () => {
  const sources = readdirSync(__dirname).filter((name) => !name.endsWith('.test.ts'));
  const withTemplate = (name: string) => /`kubectl [^`]*\$\{/.test(readFileSync(path.join(__dirname, name), 'utf8'));
  expect(sources.filter(withTemplate)).toEqual([]);
});

/** A command inside a sentence cannot get the flag that selects its cluster. See pkg/base/advice.ts. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';

const repository = path.resolve(__dirname, '../../..');
const packages = ['pkg/cluster', 'pkg/node', 'pkg/libraries/start-cluster', 'cmd/cli', 'cmd/internal'];
const sources = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', ...packages], {
  cwd: repository,
})
  .toString()
  .split('\n')
  .filter((file) => file.endsWith('.ts') && !/\.(test|fixture)\.ts$|\/testing\//.test(file));

/** These texts are the same for all clusters. */
const generalTexts = new Set([
  'cmd/cli/commands.ts',
  'cmd/cli/help.ts',
  'cmd/cli/kind/commands.ts',
  'cmd/cli/reference.ts',
  'pkg/cluster/builder/engine/docker-api.ts',
  'pkg/cluster/rootfs/shell-files.ts',
  'pkg/cluster/saved-files/disk-files.ts',
  'pkg/cluster/saved-files/formats.ts',
  'pkg/node/systemd/command.ts',
]);

const comments = /^\s*(\/\/|\/?\*).*/;
const commandInProse = /"coxswain (?!(control-plane|create NAME|doctor|internal|list|node-image|prune)\b|[^"]*--help)/;

test.each([
  [`'run "coxswain image prune"'`, true],
  ['`run "coxswain ${command}"`', true],
  [`'"coxswain doctor" explains why'`, false],
  [`'see "coxswain create --help"'`, false],
])('%s is a command about a cluster: %s', (source, isAboutCluster) => {
  expect(commandInProse.test(source)).toBe(isAboutCluster);
});

test('a suggested command about a cluster is written with coxswain(), and not inside a string', () => {
  const offenders = sources
    .filter((file) => !generalTexts.has(file))
    .flatMap((file) => {
      const lines = readFileSync(path.join(repository, file), 'utf8').split('\n');
      const commands = lines.filter((line) => !comments.test(line) && commandInProse.test(line));
      return commands.map((line) => `${file}: ${line.trim()}`);
    });
  expect(sources.length).toBeGreaterThan(300);
  expect(offenders).toEqual([]);
});

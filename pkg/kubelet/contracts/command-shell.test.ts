import { readdirSync, readFileSync } from 'node:fs';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { CommandShell } from './command-shell.ts';

const shell = new CommandShell();

interface Process {
  readonly pid: number;
  readonly state: string;
  readonly parent: number;
}

function childrenOf(...parents: readonly number[]): readonly Process[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name): readonly Process[] => {
      try {
        const [state = '', parent = ''] = readFileSync(`/proc/${name}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
        return [{ pid: Number(name), state, parent: Number(parent) }];
      } catch {
        // The process exited after the directory was read.
        return [];
      }
    })
    .filter(({ parent }) => parents.includes(parent));
}

/** Earlier test files have left their idle shells in this process, each with the zombies of its last commands. */
const earlierPids = process.platform === 'linux' ? childrenOf(process.pid).map(({ pid }) => pid) : [];

function shellPids(): readonly number[] {
  const pids = childrenOf(process.pid).map(({ pid }) => pid);
  return pids.filter((pid) => !earlierPids.includes(pid));
}

test('passes arguments unchanged, and includes the output in errors', async () => {
  const words = ["it's", '$HOME `id` "x"', 'two\nlines', '\\', '*', ''];
  await shell.run('test', [words.join('|'), '=', 'it\'s|$HOME `id` "x"|two\nlines|\\|*|']);
  await expect(shell.run('sh', ['-c', 'echo "$0, $1" >&2; exit 32', ...words])).rejects.toThrow(
    'exited with code 32: it\'s, $HOME `id` "x"',
  );
  await expect(shell.run('/no/such/program', [])).rejects.toThrow('exited with code 127');
});

testWith(linux)('runs commands in parallel and leaves no zombies', async () => {
  const pipe = `/tmp/command-shell-${process.pid}`;
  await shell.run('mkfifo', [pipe]);
  // The first command exits only after the second has written.
  await Promise.all([shell.run('cat', [pipe]), shell.run('sh', ['-c', 'echo x > "$0"', pipe])]);
  await shell.run('rm', [pipe]);
  const ended = (): number => childrenOf(...shellPids()).filter(({ state }) => state === 'Z').length;
  for (let n = 0; n < 10; n++) await shell.run('true', []);
  // Each command reaps those that exited before it.
  for (let n = 0; n < 100 && ended() > 2; n++) await shell.run('true', []);
  expect(shellPids()).toHaveLength(1);
  expect(ended()).toBeLessThanOrEqual(2);
});

testWith(linux)('commands of a killed shell still complete, and the next command starts a new shell', async () => {
  const running = shell.run('sh', ['-c', 'sleep 0.5; exit 3']);
  // This returns once the first command has started.
  await shell.run('true', []);
  for (const pid of shellPids()) process.kill(pid, 'SIGKILL');
  await expect(running).rejects.toThrow('exited with code 3');
  await shell.run('true', []);
});

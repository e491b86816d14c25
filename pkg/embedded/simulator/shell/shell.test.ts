import { VirtualClock } from '../../../base/clock.ts';
import { ContainerLog } from '../container-log.ts';
import { mountedFiles } from '../files.ts';
import { commandsOf } from '../images/image-commands.ts';
import type { PodNetwork } from '../network.ts';
import { SimulatedContainer } from '../simulated-container.ts';
import { runShell } from './shell.ts';

const network: PodNetwork = {
  nameServer: '10.96.0.10',
  resolve: () => Promise.resolve(undefined),
  request: () => Promise.reject(new Error('no network')),
  connect: () => Promise.reject(new Error('no network')),
};

/** Runs a script in a container of its own, and returns what it wrote and how it ended. */
async function run(script: string, clock = new VirtualClock(Date.parse('2026-12-24T03:00:00Z'))): Promise<string> {
  const log = new ContainerLog();
  const root = new Map([
    ['tmp/', ''],
    ['etc/motd', 'first\nsecond\nthird\n'],
  ]);
  const what = {
    files: mountedFiles([{ path: '/', volume: root, subPath: '', isReadOnly: false }]),
    hostname: 'box',
    version: '',
    ip: '198.19.0.1',
    env: new Map([['NAME', 'a b']]),
    network,
    commands: commandsOf(undefined, ''),
    command: ['sh', '-c', script],
    cwd: '/',
    executable: runShell,
    input: undefined,
    isTerminal: false,
    memoryBytesMax: undefined,
    memoryBytes: 0,
  };
  const { ended } = new SimulatedContainer(what, log, clock);
  let isOver = false;
  void ended.then(() => {
    isOver = true;
  });
  while (!isOver) await clock.advanceAsync(1000);
  log.end(0);
  let text = '';
  for await (const line of log.read({ follow: false, timestamps: false })) text += line;
  return `${text}(${(await ended).exitCode})`;
}

test.each([
  ['echo one; echo two && false || echo three', 'one\ntwo\nthree\n(0)'],
  ['exit 3', '(3)'],
  ['nope', 'sh: nope: not found\n(127)'],
  ['echo "$NAME" $NAME \'$NAME\' ${NAME:-x} ${NONE:-x} ${#NAME}', 'a b a b $NAME a b x 3\n(0)'],
  ['for i in 1 2 3; do [ $i = 2 ] && continue; echo $i; done', '1\n3\n(0)'],
  ['i=0; while [ $i -lt 3 ]; do i=$((i + 1)); done; echo $i', '3\n(0)'],
  ['until false; do echo once; break; done', 'once\n(0)'],
  ['if test -f /etc/motd; then echo yes; elif true; then echo no; else echo never; fi', 'yes\n(0)'],
  ['case web-1 in db*) echo db;; web*|api*) echo web;; esac', 'web\n(0)'],
  ['cat /etc/motd | grep -v second | wc -l', '2\n(0)'],
  ['yes | head -2', 'y\ny\n(0)'],
  ['cat < /etc/motd | while read line; do echo "<$line>"; done', '<first>\n<second>\n<third>\n(0)'],
  ['echo x > /tmp/f; echo y >> /tmp/f; cat /tmp/f; ls /tmp', 'x\ny\nf\n(0)'],
  ['cat /none 2>/dev/null || echo gone', 'gone\n(0)'],
  ['cat <<END > /tmp/f\nhello $(hostname)\nEND\ncat /tmp/f', 'hello box\n(0)'],
  ['greet() { echo "hello $1"; return 4; }; greet you; echo $?', 'hello you\n4\n(0)'],
  ['set -e; false; echo never', '(1)'],
  ['set -e; if false; then :; fi; false || true; echo on', 'on\n(0)'],
  ['trap "echo bye" EXIT; echo hi; exit 2', 'hi\nbye\n(2)'],
  ['(cd /tmp; pwd; exit 5); echo $?; pwd', '/tmp\n5\n/\n(0)'],
  ['X=1 env | grep X=; echo "[$X]"', 'X=1\n[]\n(0)'],
  ['printf "%f\\n" 1', 'printf: %f\\n: only %s, %d, %i and %c are simulated\n(1)'],
  ['printf "100%%d" a b', '100%d(0)'],
  ['seq 1 0 2', 'seq: only sequences of up to 100000 numbers are simulated\n(1)'],
  ['mv /etc/motd /etc; head -1 /etc/motd', "mv: can't copy or move '/etc/motd' into itself\nfirst\n(0)"],
  ['cp -r /etc /etc/copy', "cp: can't copy or move '/etc' into itself\n(1)"],
  ['f() { f; }; f', "sh: can't fork: Resource temporarily unavailable\n(2)"],
  ['echo "sh /tmp/s" > /tmp/s; sh /tmp/s', "sh: can't fork: Resource temporarily unavailable\n(2)"],
  ['f() { f & f & }; f 2>/dev/null; sleep 1; echo on', 'on\n(0)'],
  ['a=x; while true; do a=$a$a; done', 'sh: out of memory\n(2)'],
  ['echo x > /tmp/f; while cat /tmp/f >> /tmp/f; do :; done', 'cat: No space left on device\n(0)'],
  ['sleep 90; date +%T', '03:01:30\n(0)'],
  ['sleep 5 & sleep 2; echo first; wait; date +%S', 'first\n05\n(0)'],
  ['echo "open', 'sh: syntax error: unterminated quoted string\n(2)'],
  ['if true; then echo x', 'sh: syntax error: unexpected end of file\n(2)'],
  ['echo $((7 / 0))', 'sh: divide by zero\n(2)'],
  ['printf "%s=%03d\\n" a 7 b 12', 'a=007\nb=012\n(0)'],
  ['echo a:b:c | cut -d: -f2-; echo abc | tr a-c A-C; echo a.b | sed "s/\\./-/"', 'b:c\nABC\na-b\n(0)'],
])('%s', async (script, expected) => {
  expect(await run(script)).toBe(expected);
});

test('a loop without a pause leaves time for others, and ends with its container', async () => {
  expect(await run('(sleep 1; exit 0) & while :; do i=$((i + 1)); [ $i -ge 500 ] && break; done; date +%S')).toBe(
    '00\n(0)',
  );
});

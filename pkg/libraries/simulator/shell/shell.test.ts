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

/** Runs a script in a new container, and returns its log followed by its exit code. */
async function run(script: string, shell = 'sh'): Promise<string> {
  const clock = new VirtualClock(Date.parse('2026-12-24T03:00:00Z'));
  const log = new ContainerLog();
  const root = new Map([
    ['tmp/', ''],
    ['dev/', ''],
    ['etc/motd', 'first\nsecond\nthird\n'],
  ]);
  const setup = {
    files: mountedFiles([{ path: '/', volume: root, subPath: '', isReadOnly: false }]),
    hostname: 'box',
    version: '',
    ip: '198.19.0.1',
    uid: 0,
    gid: 0,
    env: new Map([['NAME', 'a b']]),
    network,
    commands: () => commandsOf(undefined, ''),
    command: [shell, '-c', script],
    cwd: '/',
    executable: runShell,
    input: undefined,
    isTerminal: false,
    memoryBytesMax: undefined,
    memoryBytes: 0,
  };
  const { ended } = new SimulatedContainer(setup, log, clock);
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
  ['printf "%q\\n" 1', 'printf: %q: only %s, %b, %c, %d, %i, %f and %x are supported\n(1)'],
  ['printf "100%%d" a b', '100%d(0)'],
  ['seq 1 0 2', 'seq: only sequences of up to 100000 numbers are simulated\n(1)'],
  ['mv /etc/motd /etc; head -1 /etc/motd', "mv: can't copy or move '/etc/motd' into itself\nfirst\n(0)"],
  ['cp -r /etc /etc/copy', "cp: can't copy or move '/etc' into itself\n(1)"],
  ['f() { f; }; f', "sh: can't fork: Resource temporarily unavailable\n(2)"],
  ['echo "sh /tmp/s" > /tmp/s; sh /tmp/s', "sh: can't fork: Resource temporarily unavailable\n(2)"],
  ['f() { f & f & }; f 2>/dev/null; sleep 1; echo on', 'on\n(0)'],
  ['for i in $(seq 600); do sleep 9 & done; echo never', "sh: can't fork: Resource temporarily unavailable\n(2)"],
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

test('a busy loop yields to other processes', async () => {
  expect(await run('(sleep 1; exit 0) & while :; do i=$((i + 1)); [ $i -ge 500 ] && break; done; date +%S')).toBe(
    '00\n(0)',
  );
});

// The expected output is that of bash with the GNU tools.
test.each([
  [
    'echo web{1..3} {a,b}.yaml "{1..2}" {.items..name} {{.a}}',
    'web1 web2 web3 a.yaml b.yaml {1..2} {.items..name} {{.a}}',
  ],
  ['HOME=/h; P=~/a:~/b; echo ~ ~/x "~" a~ $P', '/h /h/x ~ a~ /h/a:/h/b'],
  ['export A=$(echo 1 2); B=1 C=$B; echo "$A" $C', '1 2 1'],
  ['cat <<-END\n\t\\"$NAME\\" \\$x\n\tEND\ncat <<\'END\'\n$NAME\nEND', '\\"a b\\" $x\n$NAME'],
  ['IFS=: read a b <<< x:y:z; echo $b; cat <(echo sub)', 'y:z\nsub'],
  ['v=a-b-c; echo ${v/-/+} ${v//-/} ${v:2:1} ${v%%-*} ${v:-$(echo never >&2)}', 'a+b-c abc b a a-b-c'],
  ['f() { local v=in; }; v=out; f; echo $v; [[ $NAME == a* && -n $v ]] && echo yes', 'out\nyes'],
  ['set -o pipefail; false | true; echo $?', '1'],
  ['sleep 99 & kill $!; wait $!; echo $?', '143'],
  ['seq 6 | grep -n -B1 -A1 "^[25]$" | tr "\\n" " "; echo', '1-1 2:2 3-3 4-4 5:5 6-6 '],
  ['echo "a|b (c)" | grep -o "a|b\\|(c)"; echo ab | grep -cE "a|x"', 'a|b\n(c)\n1'],
  ["sed -n '2,$p;1=' /etc/motd; sed -e '/^s/d' -e '1a new' /etc/motd", '1\nsecond\nthird\nfirst\nnew\nthird'],
  ["echo 'image: x:v1' | sed 's/\\(image: x\\):.*$/\\1:v4\\n[&]/'", 'image: x:v4\n[image: x:v1]'],
  ["sed -i -E 's#(s|t)#<\\1>#2' /etc/motd; head -1 /etc/motd", 'firs<t>'],
  [
    'printf \'a 1\\nb 10\\nc 9\\n\' | awk \'$2 > 5 { n += $2; print NR ":" $1, $NF } END { printf("%.1f\\n", n / 2) }\'',
    '2:b 10\n3:c 9\n9.5',
  ],
  [
    'echo a:b:a | awk -F: -v OFS=- \'{ for (i = 1; i <= NF; i++) seen[$i]++; $2 = toupper($2); print; print seen["a"] }\'',
    'a-B-a\n2',
  ],
  [
    'awk \'/fir|thi/ && !/x/ { sub(/r/, "[&]"); if (NR == 1) print; else print substr($0, 2, 3) }\' /etc/motd',
    'fi[r]st\nhi[',
  ],
  ['seq 3 | xargs -n2 echo x; seq 2 | xargs -I{} echo "<{}>"; true | xargs -r echo never', 'x 1 2\nx 3\n<1>\n<2>'],
  ["printf 'a 2Gi\\nb 10Mi\\nc 9Mi\\n' | sort -k2 -h | cut -c1; echo a:b:c:d | cut -d: -f1,3-", 'c\nb\na\na:c:d'],
  ['echo -n ada | base64 -w0 | base64 -d; echo; tail -n +3 /etc/motd', 'ada\nthird'],
  ['tar cf - -C /etc motd | tar xf - -C /tmp; find /tmp -type f -name "m*"', '/tmp/motd'],
  ["printf '#!/bin/sh\\necho $1' > /tmp/s; chmod +x /tmp/s; /tmp/s ran; env X=1 printenv X", 'ran\n1'],
])('bash: %s', async (script, expected) => {
  expect(await run(script, 'bash')).toBe(`${expected}\n(0)`);
});

test.each([
  'awk -W x 1',
  'base64 -Z',
  'cat -Z',
  'curl --http3 web',
  'cut -Z',
  'date -d yesterday',
  'find . -newer x',
  'grep -Z x',
  'ls -S',
  'read -t 1 x',
  'sed -s p',
  'set -C',
  'sh -n',
  'sort -V',
  'tar czf - .',
  'wget -r web',
  'xargs -P2',
])('rejects the unsupported option in %s', async (script) => {
  expect(await run(script)).toMatch(/unsupported option: .*\n\(2\)$/);
});

test.each([
  ["awk 'BEGIN { while (1) x++ }'", /limited to/],
  ['echo {1..999999}', /limited to/],
  ["echo | sed 'y/a/b/'", /unsupported command/],
  ["awk 'BEGIN { getline }'", /not supported/],
  ['list=(a b)', /arrays are not supported/],
])('fails with a message for %s', async (script, expected) => {
  expect(await run(script, 'bash')).toMatch(expected);
});

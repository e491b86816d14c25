import { parseQuery } from '../journal/query.ts';
import { nodeWith } from '../testing/node-fixture.ts';
import { parseArguments } from './options.ts';
import { runSystemctl } from './systemctl.ts';

const files = {
  '/etc/systemd/system/web.service': '[Service]\nExecStart=-web a\nEnvironment=A=1 "A=2 3"\nRestartSec=90\n',
  '/run/services/web/phase': 'failed exit-code 1000 2\n',
  '/run/services/web/ended': '203 1000\n',
};

test.each([
  ['show web -p NRestarts,ExecMainStatus', 0, ['ExecMainStatus=203', 'NRestarts=2']],
  ['show web -P RestartUSec -P Environment', 0, ['1min 30s', '"A=2 3"']],
  ['show web -pMemoryMax', 0, []],
  ['is-failed w*', 0, ['failed']],
  ['is-active web', 3, ['failed']],
  ['is-active nothing', 4, ['inactive']],
  ['is-enabled -q web', 0, []],
  ['is-system-running', 1, ['degraded']],
  ['--failed --legend=no', 0, [expect.stringMatching(/^web.service +loaded +failed +failed/)]],
  ['list-unit-files -q --type=socket', 1, []],
  ['show ../web', 1, []],
])('systemctl %s exits with %i', async (line, code, output) => {
  const node = nodeWith(files);
  expect(await runSystemctl(line.split(' '), node)).toBe(code);
  expect(node.output).toEqual(output);
});

test.each([
  'start --now kubelet',
  'restart -f -l kubelet --no-pager --no-wall',
  'stop --force --wait --job-mode=replace kubelet',
  'is-active --type service -n 5 --value kubelet',
  'enable --no-reload --no-warn kubelet',
  'kill --kill-who main -sHUP kubelet',
  'status --no-page -- kubelet',
])('systemctl accepts "%s", as release 2.3.0 did', (line) => {
  expect(parseArguments(line.split(' ')).patterns).toEqual(['kubelet']);
});

test.each([
  '--user stop',
  '--dry-run stop',
  '--root=/mnt enable',
  '-H other stop',
  '--runtime mask',
  '--no stop',
  '-p',
])('systemctl rejects "%s"', (line) => {
  expect(() => parseArguments(line.split(' '))).toThrow('node');
});

test.each(['--no-full -u kubelet', '-xeukubelet', '-b 0 -u kubelet', '-bu kubelet', '--boot=0 -alq --unit kubelet'])(
  'journalctl accepts "%s"',
  (line) => {
    expect(parseQuery(line.split(' '), nodeWith().root).unitPatterns).toEqual(['kubelet']);
  },
);

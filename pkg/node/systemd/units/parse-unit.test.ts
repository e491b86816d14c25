import { parseUnit, settingValue, settingList, type Unit } from './parse-unit.ts';
import { formatTimeSpan, parseTimeSpanMs, splitWords } from './syntax.ts';

function withDropIn(text: string): Unit {
  const fragment = { path: '/web.service', text: '[Service]\nExecStart=/bin/web\n' };
  return parseUnit('web', [fragment, { path: '/20.conf', text }], 'm-k8s');
}

test.each([
  ['a byte order mark', '\uFEFF[Service]\nRestart=always\n'],
  ['a byte order mark before a comment', '\uFEFF# note\n[Service]\nRestart=always\n'],
  ['the line endings of Windows', '[Service]\r\nRestart=\\\r\n  always\r\n'],
  ['spaces and no final newline', ' [Service] \n\tRestart = always'],
  ['a continuation at its end', '[Service]\nRestart=always\\'],
])('a file can have %s', (_, text) => {
  const unit = withDropIn(text);
  expect(unit.warnings).toEqual([]);
  expect(settingValue(unit, 'Restart')).toBe('always');
});

test.each([
  ['TRUE Yes on 1 y T', 'yes'],
  ['FALSE No off 0 n F', 'no'],
])('%s mean %s', (values, expected) => {
  for (const value of values.split(' ')) {
    expect(settingList(withDropIn(`[Service]\nRemainAfterExit=${value}`), 'RemainAfterExit')).toEqual([expected]);
  }
});

test('an empty value restores the default', () => {
  const unit = withDropIn('[Service]\nRestartSec=5\nRestartSec=\nExecStart=\nExecStart=web %N %H 5%%');
  expect(settingValue(unit, 'RestartSec')).toBe('100ms');
  expect(settingList(unit, 'ExecStart')).toEqual(['web web m-k8s 5%']);
});

test.each([
  ['MemoryMax=1G', 'bad-setting', '/20.conf:2: MemoryMax=1G is not supported on this node'],
  ['ExecStop=/bin/true', 'bad-setting', 'is not supported'],
  ['ProtectSystem=strict', 'bad-setting', 'is not supported'],
  ['Type=notify', 'bad-setting', 'Type=notify is not supported'],
  ['KillMode=mixed', 'bad-setting', 'is not supported'],
  ['User=a b', 'bad-setting', 'is not supported'],
  ['WorkingDirectory=/%i', 'bad-setting', 'is not supported'],
  ['constructor=1', 'loaded', "Unknown key 'constructor' in section [Service], ignoring."],
  ['Restart=sometimes', 'loaded', 'Restart=sometimes is invalid'],
  ['RestartSec=5 apples', 'loaded', 'is invalid'],
  ['Environment=A=--a --b=1', 'loaded', 'Invalid environment assignment, ignoring: --b=1'],
  ['Restart', 'loaded', "Missing '='"],
  ['ExecStartPre=sh -c "true', 'bad-setting', 'Unbalanced quoting'],
  ['ExecStartPre=bin/true', 'bad-setting', 'Neither a valid executable name'],
  ['ExecStart=', 'bad-setting', 'has no ExecStart='],
])('%s gives the state %s and a warning', (line, loadState, warning) => {
  const unit = withDropIn(`[Service]\n${line}\n`);
  expect(unit.loadState).toBe(loadState);
  expect(unit.warnings).toEqual([expect.stringContaining(warning)]);
});

test.each([
  'Delegate=yes\nLimitNPROC=infinity\nLimitCORE=infinity\nTasksMax=infinity\nOOMScoreAdjust=-999',
  'CPUAccounting=true\nStandardOutput=journal\nX-Note=1',
  'MemoryMax=1G\nMemoryMax=',
  'Type=forking\nType=simple',
])('%j loads without a warning', (lines) => {
  expect(withDropIn(`[Service]\n${lines}\n`)).toMatchObject({ loadState: 'loaded', warnings: [] });
});

test.each([
  ['90', '1min 30s'],
  ['.5s', '500ms'],
  ['1h30m', '1h 30min'],
  ['2 weeks', '2w'],
  ['0', '0'],
  ['infinity', 'infinity'],
])('the time span %s is %s', (text, expected) => {
  expect(formatTimeSpan(parseTimeSpanMs(text)!)).toBe(expected);
});

test('quotes and escapes form words', () => {
  expect(splitWords(`a "b 'c'" '' d\\se \\x41\\"`).words).toEqual(['a', "b 'c'", '', 'd e', 'A"']);
});

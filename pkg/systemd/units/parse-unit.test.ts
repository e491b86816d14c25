import { parseUnit, setting, settingList, type Unit } from './parse-unit.ts';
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
  expect(setting(unit, 'Restart')).toBe('always');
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
  expect(setting(unit, 'RestartSec')).toBe('100ms');
  expect(settingList(unit, 'ExecStart')).toEqual(['web web m-k8s 5%']);
});

test.each([
  ['MemoryMax=1G', 'loaded', '/20.conf:2: MemoryMax= in section [Service] is not supported'],
  ['constructor=1', 'loaded', 'constructor= in section [Service] is not supported'],
  ['Restart=sometimes', 'loaded', 'Restart=sometimes is invalid'],
  ['Type=notify', 'loaded', 'Type=notify is invalid or not supported'],
  ['RestartSec=5 apples', 'loaded', 'is invalid'],
  ['WorkingDirectory=/%i', 'loaded', 'is invalid or not supported'],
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

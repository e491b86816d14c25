import { normalizeOutput } from './command-output.ts';
import { Placeholders } from './placeholders.ts';

function normalised(printed: string, sent: unknown = {}): string {
  return normalizeOutput(printed, {
    placeholders: new Placeholders(sent, new Map([['ns', 'o-x']])),
    generated: ['web'],
    places: new Map([['/tmp/here', '${dir}']]),
  });
}

test('columns keep their values and lose their widths and ages', () => {
  expect(normalised('NAME              READY   AGE\nweb-7d9c5b7f4d-x2k4q   1/1     2m3s   \nweb   1/1   5d1h\n')).toBe(
    'NAME  READY  AGE\nweb-<gen>  1/1  <age>\nweb  1/1  <age>\n',
  );
});

test('indentation and durations that the transcript sets are kept', () => {
  expect(normalised('    timeout: 30s\n    waited 7s', { args: ['--timeout=30s'] })).toBe(
    '    timeout: 30s\n    waited <age>',
  );
});

test('paths, the server address and hashes are replaced', () => {
  expect(
    normalised('error: /tmp/here/a.yaml: https://127.0.0.1:6443 refused\npod-template-hash=7d9c5b7f4d\nx-7d9c5b7f4d'),
  ).toBe('error: ${dir}/a.yaml: <server> refused\npod-template-hash=<hash>\nx-<hash>');
});

import { ValueMask } from './value-mask.ts';

const withArgs = (args: readonly string[]) => ({ spec: { containers: [{ args }] } });

test('hides the values of variables and headers in every template, and keeps the rest', () => {
  const fromSecret = { name: 'KEY', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } };
  const cronJob = (first: string, second: string) => {
    const container = {
      image: 'postgres:17',
      env: [{ name: 'DB_PASSWORD', value: first }, fromSecret, { name: 'EMPTY', value: '' }],
      readinessProbe: { httpGet: { httpHeaders: [{ name: 'Authorization', value: second }] } },
    };
    const spec = { initContainers: [container], tolerations: [{ key: 'a', value: 'b' }] };
    return { spec: { jobTemplate: { spec: { template: { spec } } } } };
  };
  expect(new ValueMask().apply(cronJob('hunter2', 'Bearer abc'))).toEqual(cronJob('***1', '***2'));
});

test('hides the same value in the copy that "kubectl apply" keeps', () => {
  const pod = (value: string) => {
    const spec = { containers: [{ env: [{ name: 'A', value }] }] };
    return { metadata: { annotations: { 'last-applied-configuration': JSON.stringify({ spec }) } }, spec };
  };
  expect(new ValueMask().apply(pod('hunter2'))).toEqual(pod('***1'));
});

test.each([
  [
    ['--db-password=hunter2', '--port=80'],
    ['--db-password=***1', '--port=80'],
  ],
  [
    ['--requirepass', 'hunter2', '--port', '80'],
    ['--requirepass', '***1', '--port', '80'],
  ],
  [["PGPASSWORD='hunter 2' psql; curl ?api_key=abc&x=1"], ['PGPASSWORD=***1 psql; curl ?api_key=***2&x=1']],
  [['login --token abc --verbose'], ['login --token ***1 --verbose']],
  [
    ['postgres://app:hunter2@db:5432/shop', 'http://web:80/a@b'],
    ['postgres://app:***1@db:5432/shop', 'http://web:80/a@b'],
  ],
  [['--db-pwd=hunter2'], ['--db-pwd=***1']],
  [
    ['mysql', '-uroot', '-phunter2', '-P3306'],
    ['mysql', '-uroot', '-p***1', '-P3306'],
  ],
  [["mariadb-admin -p'hunter 2' ping"], ['mariadb-admin -p***1 ping']],
  [
    ['redis-cli', '-a', 'hunter2', 'ping'],
    ['redis-cli', '-a', '***1', 'ping'],
  ],
  [['curl -u bob:hunter2 web'], ['curl -u ***1 web']],
  [
    ['find', '-a', 'x', '-print', '-u', 'root'],
    ['find', '-a', 'x', '-print', '-u', 'root'],
  ],
  [
    ['--no-password', '--quiet', 'secret "db" not found'],
    ['--no-password', '--quiet', 'secret "db" not found'],
  ],
])('the arguments %j become %j', (args, expected) => {
  expect(new ValueMask().apply(withArgs(args))).toEqual(withArgs(expected));
});

import { afterAll, expect, test } from '@jest/globals';
import { apply, createNamespace, kubectl, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const namespace = 'time-zones';

afterAll(() => tryKubectl(['delete', 'namespace', namespace, '--ignore-not-found']));

// The nodes' Node.js does not know this zone, which has been at UTC-3 since 2025.
test("a CronJob follows Debian's time zone database", async () => {
  await createNamespace(namespace);
  await apply(`apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: ${namespace}}
spec:
  schedule: '@every 1s'
  timeZone: America/Coyhaique
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      suspend: true
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: busybox:1.35}]
`);
  const inNamespace = `--namespace=${namespace}`;
  await kubectl('wait', inNamespace, 'cronjob/report', '--for=jsonpath={.status.lastScheduleTime}', '--timeout=2m');
  const annotation = 'batch\\.kubernetes\\.io/cronjob-scheduled-timestamp';
  const output = `--output=jsonpath={.items[0].metadata.annotations.${annotation}}`;
  expect(await kubectl('get', 'jobs', inNamespace, output)).toMatch(/-03:00$/);
});

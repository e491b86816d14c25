import { configDefaults } from '../../api/componentconfig/kubelet-defaults.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { withDefaults } from './config-defaults.ts';
import { fieldsWithoutEffect } from './config-fields.ts';
import { settingsFrom } from './config.ts';

test('the defaults are accepted without warnings and have no effect when set explicitly', () => {
  expect(fieldsWithoutEffect(configDefaults)).toEqual([]);
  // From 1.37 on, memoryThrottlingFactor has no default.
  expect(settingsFrom(configDefaults, '1.36')).toEqual(settingsFrom({}, '1.36'));
});

test('/configz shows effective values, including defaults', () => {
  const { source } = settingsFrom(
    {
      fileCheckFrequency: '0s',
      maxPods: 20,
      authentication: { x509: { clientCAFile: '/ca' } },
    },
    defaultKubernetesVersion,
  );
  expect(source).toMatchObject({
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    fileCheckFrequency: '20s',
    maxPods: 20,
    evictionHard: { 'memory.available': '100Mi' },
    authentication: { x509: { clientCAFile: '/ca' }, webhook: { enabled: true } },
  });
  expect(settingsFrom(source, defaultKubernetesVersion)).toEqual(
    settingsFrom(settingsFrom(source, defaultKubernetesVersion).source, defaultKubernetesVersion),
  );
});

test.each([
  [{ nodeStatusUpdateFrequency: '4s' }, { nodeStatusReportFrequency: '4s' }],
  [{ nodeStatusUpdateFrequency: '0s' }, { nodeStatusUpdateFrequency: '10s', nodeStatusReportFrequency: '5m0s' }],
  [{ maxParallelImagePulls: 3 }, { serializeImagePulls: false }],
  [
    { maxPods: 0, healthzPort: 0 },
    { maxPods: 110, healthzPort: 0 },
  ],
])('%j gives %j', (fields, expected) => expect(withDefaults(fields)).toMatchObject(expected));

test('the image file system has default thresholds too', () => {
  expect(withDefaults({})['evictionHard']).toEqual({
    'memory.available': '100Mi',
    'nodefs.available': '10%',
    'nodefs.inodesFree': '5%',
    'imagefs.available': '15%',
    'imagefs.inodesFree': '5%',
  });
});

test('evictionHard replaces all defaults unless merging is enabled', () => {
  const evictionHard = { 'pid.available': '10%' };
  expect(withDefaults({ evictionHard })['evictionHard']).toEqual(evictionHard);
  expect(withDefaults({ evictionHard, mergeDefaultEvictionSettings: true })['evictionHard']).toMatchObject({
    'pid.available': '10%',
    'memory.available': '100Mi',
  });
});

test('as upstream, the kubelet refuses swap by default, and cgroup v1 from 1.35 on', () => {
  expect(settingsFrom({}, '1.34')).toMatchObject({ failSwapOn: true, failCgroupV1: false });
  expect(settingsFrom({}, '1.35')).toMatchObject({ failSwapOn: true, failCgroupV1: true });
});

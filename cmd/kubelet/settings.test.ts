import { silentLogger } from '../../pkg/base/log.ts';
import { parseOptions } from '../../pkg/base/options.ts';
import type { KubeletSettings } from '../../pkg/kubelet/settings/config.ts';
import { kubeletOptions } from './options.ts';
import { settings } from './settings.ts';

const read = (...flags: readonly string[]): KubeletSettings =>
  settings(parseOptions(kubeletOptions, flags), silentLogger);

test('a boolean flag needs no value, even before another flag', () => {
  const { source, failSwapOn } = read('--rotate-certificates', '--fail-swap-on', '--anonymous-auth=false', '--v=2');
  expect([source['rotateCertificates'], failSwapOn]).toEqual([true, true]);
  expect(source['authentication']).toMatchObject({ anonymous: { enabled: false } });
  expect(read().failSwapOn).toBe(false);
  expect(() => read('--fail-swap-on=maybe')).toThrow('--fail-swap-on: "maybe" must be true or false');
});

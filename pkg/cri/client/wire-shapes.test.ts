import { looksUpCdi, readContainerStatus, readPid } from './wire-shapes.ts';

test('reads the pid from verbose info; ignores invalid values', () => {
  expect(readPid('{"sandboxID":"s","pid":4711,"removing":false}')).toBe(4711);
  for (const info of [undefined, '', 'no json', 'null', '{"pid":0}', '{"pid":1}', '{"pid":"7"}'])
    expect(readPid(info)).toBeUndefined();
});

test('a stop signal is used only if the runtime reports one', () => {
  expect(readContainerStatus({}).stopSignal).toBe('');
  expect(readContainerStatus({ stop_signal: 'RUNTIME_DEFAULT' }).stopSignal).toBe('');
  expect(readContainerStatus({ stop_signal: 'SIGUSR1' }).stopSignal).toBe('SIGUSR1');
});

test('containerd 1 supports CDI devices only if its configuration enables them', () => {
  const on = (runtimeVersion: string, config?: object): boolean =>
    looksUpCdi({ runtimeName: 'containerd', runtimeVersion }, JSON.stringify(config));
  expect([on('1.6.20~ds1', {}), on('1.7.24', { enableCDI: false }), on('1.7.24', { enableCDI: true })]).toEqual([
    false,
    false,
    true,
  ]);
  expect([on('v2.2.1', {}), on('v2.0.4', { enableCDI: false }), on('v2.0.4')]).toEqual([true, false, true]);
  expect(looksUpCdi({ runtimeName: 'cri-o', runtimeVersion: '1.33.0' }, undefined)).toBe(true);
});

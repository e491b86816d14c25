import v8 from 'node:v8';
import { deferOptimization } from './jit-flags.ts';

const defaults = ['--interrupt-budget=67584', '--parallel-scavenge'];
let flags: string[];
let cpuSeconds: number;

beforeEach(() => {
  flags = [];
  cpuSeconds = 0;
  jest.useFakeTimers();
  jest.spyOn(v8, 'setFlagsFromString').mockImplementation((flag) => void flags.push(flag));
  jest.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: cpuSeconds * 1e6, system: 0 }));
  jest.spyOn(process, 'uptime').mockImplementation(() => performance.now() / 1000);
});

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

/** Lets time pass with this load, and returns the flags that were set meanwhile. */
function run(seconds: number, load: number) {
  flags = [];
  for (let second = 0; second < seconds; second++) {
    cpuSeconds += load;
    jest.advanceTimersByTime(1000);
  }
  return flags;
}

test("the API server gets V8's defaults under sustained load, but not for its start or a short suite", () => {
  deferOptimization('kube-apiserver', '11.3');
  expect(run(3, 1)).toEqual([]);
  expect(run(60, 0.4)).toEqual([]);
  expect(run(3, 1)).toEqual(defaults);
  expect(jest.getTimerCount()).toBe(0);
});

test('a light load restores the defaults in the end', () => {
  deferOptimization('kubelet', '11.3');
  expect(run(700, 0.1)).toEqual(defaults);
});

test('a small program gets the defaults after its start', () => {
  deferOptimization('cluster-dns', '11.3');
  expect(run(29, 0)).toEqual([]);
  expect(run(1, 0)).toEqual(defaults);
});

test('a later V8 keeps its flags', () => {
  deferOptimization('kube-apiserver', '12.4');
  expect(flags).toEqual([]);
});

test('kubectl keeps the defaults', () => {
  deferOptimization('kubectl', '11.3');
  expect(flags).toEqual([]);
});

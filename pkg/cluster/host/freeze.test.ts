import { freeze } from './cgroups.ts';

function freezerThatNeeds(isEnough: (requests: readonly string[]) => boolean, canStall = true) {
  const requests: string[] = [];
  const set = (state: string): void => void requests.push(state);
  return { requests, canStall, set, isFrozen: () => requests.at(-1) === 'frozen' && isEnough(requests) };
}

test('a cgroup v1 whose process has missed the request is asked again', async () => {
  const freezer = freezerThatNeeds((requests) => requests.length === 2);
  await freeze(freezer, 'the pods');
  expect(freezer.requests).toEqual(['frozen', 'frozen']);
});

test('a cgroup v1 whose process waits for a frozen one is thawed briefly', async () => {
  const freezer = freezerThatNeeds((requests) => requests.includes('thawed'));
  await freeze(freezer, 'the pods');
  expect(freezer.requests.slice(-2)).toEqual(['thawed', 'frozen']);
});

test('a cgroup v2 is asked once, however long it takes', async () => {
  let checks = 0;
  const freezer = freezerThatNeeds(() => ++checks > 120, false);
  await freeze(freezer, 'the pods');
  expect(freezer.requests).toEqual(['frozen']);
});

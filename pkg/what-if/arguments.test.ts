import { parseArguments } from './arguments.ts';

const read = (line: string): ReturnType<typeof parseArguments> => parseArguments(line.split(' '));

test.each([
  ['drain w1 -o json --context shop', ['drain', 'w1']],
  ['-ojson scale deploy/web --replicas=3', ['scale', 'deploy/web', '--replicas=3']],
  ['run a --image=b --output=json -- sort -o c', ['run', 'a', '--image=b', '--', 'sort', '-o', 'c']],
  ['upgrade --output json', ['upgrade']],
])('%s', (line, words) => {
  expect(read(line)).toMatchObject({ words, output: 'json' });
});

test.each([
  ['get pods', '"get" changes no objects; see "coxswain what-if --help"'],
  ['drian w1', 'unknown command "drian"\n\nDid you mean this?\n\tdrain'],
  ['worker-1', 'unknown command "worker-1"; see "coxswain what-if --help"'],
  ['rollout', '"rollout" needs one of its commands: '],
  ['--context=shop', 'a command is missing; see "coxswain what-if --help"'],
  ['drain --force', '"drain" needs a node or --selector; "kubectl get nodes" lists them'],
  ['drain w1 --fast', 'unknown flag: --fast'],
  ['scale deploy/web --replicas=many', 'invalid argument "many" for "--replicas" flag'],
  ['drain w1 -o yaml', '--output: "yaml" is neither text nor json'],
  ['drain w1 -o', '--output: "" is neither text nor json'],
  ['upgrade w1', 'upgrade: "w1" is too much: all nodes are upgraded'],
  ['drain w1 --context', 'flag needs an argument: --context'],
])('%s is refused before anybody is asked', (line, reason) => {
  expect(() => read(line)).toThrow(reason);
});

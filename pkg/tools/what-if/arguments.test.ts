import { parseArguments } from './arguments.ts';

const read = (line: string): ReturnType<typeof parseArguments> => parseArguments(line.split(' '));

test.each([
  ['drain w1 -o json --context shop', ['drain', 'w1']],
  ['-ojson scale deploy/web --replicas=3', ['scale', 'deploy/web', '--replicas=3']],
  ['run a --image=b --output=json -- sort -o c', ['run', 'a', '--image=b', '--', 'sort', '-o', 'c']],
  ['upgrade --output json', ['upgrade']],
])('%s', (line, args) => {
  expect(read(line)).toMatchObject({ args, output: 'json' });
});

test.each([
  ['get pods', '"get" does not modify any objects; see "coxswain what-if --help"'],
  ['drian w1', 'unknown command "drian"\n\nDid you mean this?\n\tdrain'],
  ['worker-1', 'unknown command "worker-1"; see "coxswain what-if --help"'],
  ['rollout', '"rollout" requires a subcommand: '],
  ['--context=shop', 'missing command; see "coxswain what-if --help"'],
  ['drain --force', '"drain" requires a node name or --selector; run "kubectl get nodes" to list the nodes'],
  ['drain w1 --fast', 'unknown flag: --fast'],
  ['scale deploy/web --replicas=many', 'invalid argument "many" for "--replicas" flag'],
  ['drain w1 -o yaml', '--output: "yaml" must be text or json'],
  ['drain w1 -o', '--output: "" must be text or json'],
  ['upgrade w1', 'upgrade: unexpected argument "w1"; the command always upgrades all nodes'],
  ['drain w1 --context', 'flag needs an argument: --context'],
])('rejects %s before connecting to the cluster', (line, reason) => {
  expect(() => read(line)).toThrow(reason);
});

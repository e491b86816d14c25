import assert from 'node:assert/strict';
import { eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';

const version = '1.15.0';

/** The tasks run in separate pods, and share a result and a volume. Tekton stops a sidecar by replacing its image. */
const pipelineRun = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: release}
spec:
  workspaces:
    - name: source
      volumeClaimTemplate:
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
  pipelineSpec:
    workspaces: [{name: source}]
    results: [{name: summary, value: $(tasks.publish.results.summary)}]
    tasks:
      - name: build
        workspaces: [{name: source}]
        taskSpec:
          workspaces: [{name: source}]
          results: [{name: tag}]
          sidecars: [{name: cache, image: 'busybox:1.37', command: [sleep, '86400']}]
          steps:
            - {name: compile, image: 'busybox:1.37', workingDir: /workspace/source, script: echo binary > app}
            - {name: tag, image: 'busybox:1.37', script: printf v7 > $(results.tag.path)}
      - name: publish
        workspaces: [{name: source}]
        params: [{name: tag, value: $(tasks.build.results.tag)}]
        taskSpec:
          workspaces: [{name: source}]
          params: [{name: tag}]
          results: [{name: summary}]
          steps:
            - name: publish
              image: busybox:1.37
              script: printf '%s %s' "$(cat /workspace/source/app)" $(params.tag) > $(results.summary.path)
`;

const failingTaskRun = `
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: failing}
spec:
  taskSpec:
    steps:
      - {name: fail, image: 'busybox:1.37', script: exit 3}
      - {name: skip, image: 'busybox:1.37', script: exit 0}
`;

const unresolvableRun = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: unresolvable}
spec:
  pipelineRef:
    resolver: cluster
    params: [{name: kind, value: pipeline}, {name: name, value: absent}, {name: namespace, value: default}]
`;

export const tekton = defineProject({
  name: 'tekton',
  version,
  manifests: { 'release.yaml': `https://infra.tekton.dev/tekton-releases/pipeline/previous/v${version}/release.yaml` },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    const outcome = async (run: string): Promise<string> => {
      await cluster.waitFor('default', 'jsonpath={.status.completionTime}', run);
      return cluster.field('default', run, '.status.conditions[0].reason');
    };

    step('Install Tekton Pipelines');
    await cluster.kubectl('apply', `--filename=${files['release.yaml']}`);
    await cluster.rolledOut('tekton-pipelines');
    await cluster.rolledOut('tekton-pipelines-resolvers');

    step('Run a pipeline with a workspace, a sidecar and results');
    await eventually('the webhook to accept the PipelineRun', () => cluster.apply(pipelineRun));
    assert.equal(await outcome('pipelinerun/release'), 'Succeeded');
    assert.equal(await cluster.field('default', 'pipelinerun/release', '.status.results[0].value'), 'binary v7');
    const sidecar = '.status.containerStatuses[?(@.name=="sidecar-cache")]';
    await cluster.waitFor('default', `jsonpath={${sidecar}.state.terminated.reason}`, 'pod/release-build-pod');

    step('Run a task that fails');
    await cluster.apply(failingTaskRun);
    assert.match(await outcome('taskrun/failing'), /Failed$/);
    assert.equal(await cluster.field('default', 'taskrun/failing', '.status.steps[0].terminated.exitCode'), '3');
    assert.equal(await cluster.field('default', 'taskrun/failing', '.status.steps[1].terminationReason'), 'Skipped');

    step('Run a pipeline that does not exist');
    await cluster.apply(unresolvableRun);
    assert.equal(await outcome('pipelinerun/unresolvable'), 'CouldntGetPipeline');
    assert.match(
      await cluster.field('default', 'pipelinerun/unresolvable', '.status.conditions[0].message'),
      /not found/,
    );
  },
});

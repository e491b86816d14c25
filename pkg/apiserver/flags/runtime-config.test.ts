import { TestServer } from '../testdata/api-server.ts';
import type { Options } from '../../base/options.ts';
import { optionsOfArgs } from '../../cluster/component-flags/component-options.ts';
import { optionRows } from './options.ts';
import { apiSelection, runtimeConfigWarnings } from './runtime-config.ts';

const flag = (value: string): Options => optionsOfArgs(optionRows, [{ name: 'runtime-config', value }]);

test.each([
  ['batch/v1=false', ['batch/v1/cronjobs', 'batch/v1/jobs']],
  ['batch/v1/jobs,batch/v1=False', ['batch/v1/cronjobs']],
  ['/v1/podtemplates=0', ['v1/podtemplates']],
  ['api/beta=false,api/legacy=false,batch/v1beta1=false,api/v1', []],
])('%s turns off %j', (value, resources) => {
  expect(apiSelection(flag(value)).disabledResources ?? new Set()).toEqual(new Set(resources));
});

test.each(['yes', 'On', 'enabled'])('the value %s is rejected, as in upstream', (value) => {
  expect(() => apiSelection(flag(`batch/v1=${value}`))).toThrow('--runtime-config: invalid value of batch/v1');
});

test('a more specific key overrides a general one, in any order', () => {
  expect(apiSelection(flag('api/ga=true,api/all=false'))).toEqual({ enabledVersions: new Set() });
  const { enabledVersions } = apiSelection(flag('resource.k8s.io/v1beta1=false,api/beta=true'));
  expect(enabledVersions).toContain('resource.k8s.io/v1beta2');
  expect(enabledVersions).not.toContain('resource.k8s.io/v1beta1');
});

test.each([
  ['example.com/v1=true', 'unknown api groups example.com'],
  ['api/some=true', 'unknown key api/some'],
  ['batch=false', 'invalid key batch'],
  ['batch/v9=false', 'group version batch/v9 that has not been registered'],
  ['batch/v1/Jobs=false', 'resource is always lowercase plural'],
  ['batch/v1=off', 'invalid value of batch/v1'],
  ['api/all=false', 'with only api/all=false'],
  ['api/ga=false,v1=true', 'api/ga=false conflicts with --enable-priority-and-fairness=true'],
])('%s is rejected', (value, message) => {
  expect(() => apiSelection(flag(value))).toThrow(message);
});

test('a misspelled resource causes a warning, and the version of ImageReview does not', () => {
  const warnings = runtimeConfigWarnings(flag('batch/v1/job=false,imagepolicy.k8s.io/v1alpha1'), '1.38');
  expect(warnings).toEqual([expect.stringContaining('batch/v1/job has no effect')]);
});

describe('a server that is restarted with other APIs', () => {
  const before = new TestServer();
  const server = new TestServer(() => before.storage);
  let formerIndex: string;
  beforeAll(async () => {
    await before.start();
    formerIndex = (await before.send('GET', '/openapi/v3')).text;
    await before.end();
    const keys = 'batch/v1/cronjobs=false,autoscaling/v2=false,policy/v1=false,resource.k8s.io/v1beta2/deviceclasses';
    await server.start(apiSelection(flag(keys)));
  });
  afterAll(() => server.end());

  test.each([
    ['/apis/batch/v1/jobs', 200],
    ['/apis/batch/v1/cronjobs', 404],
    ['/apis/autoscaling/v1/horizontalpodautoscalers', 200],
    ['/apis/autoscaling/v2', 404],
    ['/apis/policy', 404],
    ['/apis/resource.k8s.io/v1beta2/deviceclasses', 200],
    ['/apis/resource.k8s.io/v1beta2/resourceslices', 404],
    ['/apis/apiregistration.k8s.io/v1/apiservices/v1.batch', 200],
    ['/apis/apiregistration.k8s.io/v1/apiservices/v1.policy', 404],
    ['/openapi/v3/apis/policy/v1', 404],
  ])('responds to %s with %d', async (path, status) => {
    expect((await server.send('GET', path)).status).toBe(status);
  });

  test.each(['/apis', '/apis/batch/v1', '/openapi/v2', '/openapi/v3/apis/batch/v1'])(
    'omits them in %s',
    async (path) => {
      const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';
      const { text } = await server.send('GET', path, { headers: { accept } });
      expect(text).toMatch(/["/]jobs"/);
      expect(text).not.toMatch(/["/](cronjobs|poddisruptionbudgets)"/);
    },
  );

  test('changes the URL of an OpenAPI document, which clients cache indefinitely', async () => {
    const [url] = /batch\/v1\?hash=\w+/.exec((await server.send('GET', '/openapi/v3')).text) ?? [];
    expect(url).toBeDefined();
    expect(formerIndex).not.toContain(url);
  });
});

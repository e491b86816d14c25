import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { gatewayRoutes } from '../../../pkg/etcd/gateway/routes.ts';
import { byGrpc, byHttp, callLine, outcomes } from '../../integration/etcd/permission-calls.ts';
import { permissionSteps } from '../../integration/etcd/permission-scenario.ts';
import { realEtcdPresent, TestServer } from '../../integration/etcd/test-servers.ts';

describe('permissions for each RPC, over gRPC and HTTP', () => {
  let server: TestServer;
  afterEach(() => server.destroy());

  // The last request of the steps disables auth, so they can be repeated.
  test('match etcd 3.6.14', async () => {
    server = await TestServer.start('ours', ['--bcrypt-cost', '4']);
    const wanted = permissionSteps.map((step) => callLine(step, step.expected));
    expect(await outcomes(server, byGrpc, permissionSteps)).toEqual(wanted);
    expect(await outcomes(server, byHttp, permissionSteps)).toEqual(wanted);
  });
  testWith(hostFeature('etcd 3.4', realEtcdPresent))('of etcd 3.4, which the table describes too', async () => {
    server = await TestServer.start('real', ['--bcrypt-cost', '4']);
    const steps = permissionSteps.flatMap((step) =>
      step.in34 === 'absent' ? [] : [{ ...step, expected: step.in34 ?? step.expected }],
    );
    // It has no route to HashKV.
    const routed = steps.filter((step) => step.method !== 'HashKV');
    expect(await outcomes(server, byGrpc, steps)).toEqual(steps.map((step) => callLine(step, step.expected)));
    expect(await outcomes(server, byHttp, routed)).toEqual(routed.map((step) => callLine(step, step.expected)));
  });
});

test('the table has all RPCs', () => {
  const requested = new Set(permissionSteps.map(({ service, method }) => `${service}/${method}`));
  expect(requested).toEqual(new Set([...gatewayRoutes.values()].map(([service, method]) => `${service}/${method}`)));
});

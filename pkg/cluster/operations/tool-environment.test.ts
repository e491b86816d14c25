import { toolEnvironment } from './tool-environment.ts';

test("a tool gets the cluster's kubeconfig, and nothing that selects another cluster", () => {
  const unrelated = { PATH: '/bin', HELM_CACHE_HOME: '/cache', KUBE_EDITOR: 'vi' };
  const selection = {
    KUBECONFIG: '/work',
    COXSWAIN_CLUSTER: 'work',
    HELM_KUBEAPISERVER: 'https://work.test',
    HELM_KUBECONTEXT: 'work',
    HELM_NAMESPACE: 'work',
    KUBE_CTX: 'work',
    KUBERNETES_SERVICE_HOST: 'work.test',
  };
  expect(toolEnvironment('/state', { ...unrelated, ...selection })).toEqual({
    ...unrelated,
    KUBECONFIG: '/state/kubeconfig',
    KUBE_CONFIG_PATH: '/state/kubeconfig',
    COXSWAIN_CLUSTER: '/state',
  });
});

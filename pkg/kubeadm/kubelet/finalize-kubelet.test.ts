import { kubeadmPaths } from '../config/constants.ts';
import { createFixture, plainKubeconfig } from '../testing/fixture.ts';
import { finalizeKubelet } from './finalize-kubelet.ts';

test('points kubelet.conf to the rotated certificate once that exists', async () => {
  const fixture = createFixture();
  const { files, context, lines } = fixture;
  const registration = {
    kubeletExtraArgs: [
      { name: 'cert-dir', value: '/pki' },
      { name: 'v', value: '2' },
    ],
  };
  await files.write(kubeadmPaths.kubeletConf, plainKubeconfig('https://api.test'));
  await finalizeKubelet(context, registration);
  expect(lines).toEqual([]);
  await files.write('/pki/kubelet-client-current.pem', '');
  await finalizeKubelet(context, registration);
  await finalizeKubelet(context, registration);
  expect(await files.read(kubeadmPaths.kubeletConf)).toContain('/pki/kubelet-client-current.pem');
  expect(lines).toHaveLength(1);
  fixture.remove();
});

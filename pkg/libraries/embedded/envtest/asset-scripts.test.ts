import { assetScripts } from './asset-scripts.ts';

test('Windows gets batch files, with quoted paths', () => {
  const scripts = assetScripts(
    { node: 'C:\\Program Files\\node.exe', start: 'C:\\100%\\start.cjs', controllers: '' },
    'win32',
  );
  expect(Object.keys(scripts)).toEqual(['end-with-parent.cjs', 'etcd.cmd', 'kube-apiserver.cmd', 'kubectl.cmd']);
  expect(scripts['etcd.cmd']).toContain(
    '\r\n"C:\\Program Files\\node.exe" --require "%~dp0end-with-parent.cjs" "C:\\100%%\\start.cjs" etcd %*\r\n',
  );
});

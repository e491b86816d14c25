import { createRequire } from 'node:module';
import path from 'node:path';

/**
 * An esbuild plugin. The etcd3 package reads rpc.proto from its own directory, which a bundle does not have. It gets a
 * proto loader that returns the parsed file.
 */
export const etcd3Protos = {
  name: 'etcd3-protos',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^@grpc\/proto-loader$/, namespace: 'file' }, ({ importer }) =>
      importer.endsWith(path.join('etcd3', 'lib', 'connection-pool.js'))
        ? { path: 'proto-loader', namespace: 'etcd3', pluginData: importer }
        : undefined,
    );
    onLoad({ filter: /./, namespace: 'etcd3' }, ({ pluginData: importer }) => {
      const { Root } = createRequire(importer)('protobufjs');
      const root = new Root().loadSync(path.join(importer, '../../proto/rpc.proto'), { keepCase: true });
      return {
        resolveDir: path.dirname(importer),
        contents: `import { fromJSON } from '@grpc/proto-loader';
export const loadSync = (_file, options) => fromJSON(${JSON.stringify(root.toJSON())}, options);`,
      };
    });
  },
};

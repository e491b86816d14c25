import { runEtcdutl } from '../../pkg/etcd/utl/etcdutl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  await runEtcdutl(argv);
}

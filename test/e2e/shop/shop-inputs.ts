import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../support/checkout.ts';

/** These paths are relative to the checkout. */
export const shopPaths = {
  example: 'test/e2e/shop/example',
  image: '.cache/shop/shop.tar',
  helm: '.cache/clients/helm',
} as const;

/** Downloads Helm and builds the shop's image, unless the checkout has them. */
export async function provideShopInputs(): Promise<void> {
  await mustRun(path.join(repository, 'deploy/fetch-clients.sh'), []);
  await mustRun(path.join(import.meta.dirname, 'build-image.sh'), [
    path.join(repository, path.dirname(shopPaths.image)),
  ]);
}

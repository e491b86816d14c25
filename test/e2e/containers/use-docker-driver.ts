/** Import this first, and every `TestCluster` of the file has the docker driver. */
import { selectTestDriver } from '../../support/test-driver.ts';
import { nodeImage } from './node-image.ts';

selectTestDriver('docker');
// The commands would build the image in a container, which has no network.
beforeAll(nodeImage, 900_000);

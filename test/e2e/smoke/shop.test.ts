import { hostFeature, installed, testWith, userNamespaces } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { provideShopInputs } from '../shop/shop-inputs.ts';
import { currentUser, ShopProject } from '../shop/shop-project.ts';

jest.setTimeout(900_000);

const needs = [installed('apt-get'), installed('pip3'), userNamespaces, hostFeature('x86-64', process.arch === 'x64')];
/** The second would fail after the first if the cache kept running. */
const sample = ['reads a price', 'changes a price', 'publishes a coupon'];

testWith(...needs)("a sample of the shop's tests passes on a quick cluster", async () => {
  await provideShopInputs();
  const project = new ShopProject(temporaryDirectory('shop-'), currentUser);
  await project.create();
  expect(await project.runSuite('quick', 'jest', [`--testNamePattern=${sample.join('|')}`])).toBe(sample.length);
});

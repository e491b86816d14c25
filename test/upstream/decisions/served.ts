import { featuresOfVersion } from '../../../pkg/api/features/features-of-version.ts';
import { behaviorOf } from '../../../pkg/api/kinds/behaviors.ts';
import { splitApiVersion } from '../../../pkg/api/meta/accessors.ts';
import { ResourceTable, type ServedResource } from '../../../pkg/apiserver/resources/served-resource.ts';

/** The API server's resource table. */
export const table = new ResourceTable(behaviorOf, featuresOfVersion('1.36'));

export function servedAs(apiVersion: string, plural: string): ServedResource {
  const { group, version } = splitApiVersion(apiVersion);
  const served = table.find(group, version, plural);
  if (served === undefined) throw new Error(`${plural} of ${apiVersion} are not served`);
  return served;
}

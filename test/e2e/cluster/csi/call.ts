import { Client, credentials, loadPackageDefinition, type ServiceClientConstructor } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { parse } from 'protobufjs';
import { loaderOptions } from '../../../../pkg/generated/grpc/wire.ts';
import { controllerServices } from './controller-services.ts';

/**
 * Usage: call.cjs SOCKET SERVICE METHOD REQUEST
 * Runs on a CSI driver's node, calls the driver as its sidecars would, and prints the response. Both are JSON.
 */
const [socket = '', service = '', method = '', request = '{}'] = process.argv.slice(2);
const { csi } = loadPackageDefinition(
  fromJSON(parse(controllerServices, { keepCase: true }).root.toJSON(), loaderOptions),
) as unknown as { readonly csi: { readonly v1: Readonly<Record<string, ServiceClientConstructor>> } };
const definition = csi.v1[service]?.service[method];
if (definition === undefined) throw new Error(`csi.v1 has no ${service}.${method}`);
const client = new Client(`unix://${socket}`, credentials.createInsecure());
client.makeUnaryRequest(
  definition.path,
  definition.requestSerialize,
  definition.responseDeserialize,
  JSON.parse(request) as object,
  (err, answer) => {
    client.close();
    if (err !== null) throw err;
    process.stdout.write(JSON.stringify(answer));
  },
);

/** The messages of BuildKit's frontend API. A field that the frontend only passes on is declared as bytes. */
import { field, list, map, messageTypes } from '../engine/message-types.ts';

export interface CopyAction {
  readonly src: string;
  readonly dest: string;
  /** -1 keeps that of the source. So it does for `timestamp`. */
  readonly mode?: number;
  readonly timestamp?: unknown;
  readonly followSymlink?: boolean;
  readonly dirCopyContents?: boolean;
  readonly createDestPath?: boolean;
  readonly allowWildcard?: boolean;
  readonly allowEmptyWildcard?: boolean;
  readonly includePatterns?: readonly string[];
  readonly excludePatterns?: readonly string[];
}

/** Inputs count through those of the operation, and then through the results of its actions. -1 means none. */
export interface FileAction {
  readonly input: number;
  readonly secondaryInput: number;
  readonly output: number;
  readonly copy: CopyAction;
}

/** An operation that only copies files. */
interface CopyOperation {
  readonly inputs: readonly Uint8Array[];
  readonly file: { readonly actions: readonly FileAction[] };
}

export interface OperationMetadata {
  readonly description: Readonly<Record<string, string>>;
  readonly progressGroup: { readonly name: string } | null;
}

/** The graph of a build. Its operations refer to earlier ones by the digests of their bytes. */
export interface BuildGraph {
  readonly operations: readonly Uint8Array[];
  readonly metadata: Readonly<Record<string, OperationMetadata>>;
  /** Has the lines of the Dockerfile for each digest. */
  readonly sourceMap: Uint8Array;
}

export interface GraphReference {
  readonly graph: BuildGraph | null;
}

export interface FrontendResult {
  readonly reference: GraphReference | null;
  readonly platforms: { readonly references: Readonly<Record<string, GraphReference>> } | null;
  readonly metadata: Readonly<Record<string, Uint8Array>>;
}

export type FrontendOptions = Readonly<Record<string, string>>;

interface Messages {
  readonly Input: { readonly digest: string };
  readonly NamedGraph: { readonly name: string; readonly graph: Partial<BuildGraph> };
  readonly NewFileOperation: { readonly file: { readonly actions: readonly object[] } };
  readonly Operation: CopyOperation;
  readonly Status: { readonly code: number; readonly message: string };
  readonly InputsRequest: object;
  readonly InputsResponse: { readonly inputs: readonly Uint8Array[] };
  readonly SolveRequest: {
    readonly graph: BuildGraph;
    readonly frontend: string;
    readonly options: FrontendOptions;
    readonly allowResultReturn: boolean;
    readonly allowResultArrayRef: boolean;
    readonly cacheImports: readonly object[];
    readonly inputs: readonly Uint8Array[];
  };
  readonly SolveResponse: { readonly result: FrontendResult };
  readonly ReturnRequest: { readonly result: FrontendResult; readonly status: Uint8Array };
  readonly ReturnResponse: object;
}

export type FrontendMessage<Name extends keyof Messages> = Messages[Name];

const fieldsByMessage = {
  Copy: {
    src: field(1, 'string'),
    dest: field(2, 'string'),
    owner: field(3),
    mode: field(4, 'int32'),
    followSymlink: field(5, 'bool'),
    dirCopyContents: field(6, 'bool'),
    createDestPath: field(8, 'bool'),
    allowWildcard: field(9, 'bool'),
    allowEmptyWildcard: field(10, 'bool'),
    timestamp: field(11, 'int64'),
    includePatterns: list(12, 'string'),
    excludePatterns: list(13, 'string'),
    alwaysReplaceExistingDestPaths: field(14, 'bool'),
    modeText: field(15, 'string'),
  },
  Action: {
    input: field(1, 'int32'),
    secondaryInput: field(2, 'int32'),
    output: field(3, 'int32'),
    copy: field(4, 'Copy'),
    newFile: field(5, 'NewFile'),
  },
  NewFile: { path: field(1, 'string'), mode: field(2, 'int32'), data: field(3) },
  NewFileOperation: { file: field(4, 'Actions') },
  Input: { digest: field(1, 'string') },
  NamedGraph: { name: field(1, 'string'), graph: field(2, 'Graph') },
  Actions: { actions: list(2, 'Action') },
  Constraints: { filter: list(1, 'string') },
  Operation: { inputs: list(1), file: field(4, 'Actions'), platform: field(10), constraints: field(11, 'Constraints') },
  ProgressGroup: { id: field(1, 'string'), name: field(2, 'string'), weak: field(3, 'bool') },
  Metadata: {
    ignoreCache: field(1, 'bool'),
    description: map(2, 'string'),
    exportCache: field(4),
    capabilities: list(5),
    progressGroup: field(6, 'ProgressGroup'),
  },
  Graph: { operations: list(1), metadata: map(2, 'Metadata'), sourceMap: field(3) },
  Reference: { id: field(1, 'string'), graph: field(2, 'Graph') },
  References: { references: map(1, 'Reference') },
  Result: {
    reference: field(3, 'Reference'),
    platforms: field(4, 'References'),
    metadata: map(10, 'bytes'),
    attestations: list(12),
  },
  // These names are those of the JSON in the option cache-imports.
  CacheImport: { Type: field(1, 'string'), Attrs: map(2, 'string') },
  Status: { code: field(1, 'int32'), message: field(2, 'string') },
  InputsRequest: {},
  InputsResponse: { inputs: list(1) },
  SolveRequest: {
    graph: field(1, 'Graph'),
    frontend: field(2, 'string'),
    options: map(3, 'string'),
    allowResultReturn: field(5, 'bool'),
    allowResultArrayRef: field(6, 'bool'),
    cacheImports: list(12, 'CacheImport'),
    inputs: list(13),
  },
  SolveResponse: { result: field(3, 'Result') },
  ReturnRequest: { result: field(1, 'Result'), status: field(2) },
  ReturnResponse: {},
};

export const { encode: encodeFrontendMessage, decode: decodeFrontendMessage } = messageTypes<Messages>(fieldsByMessage);

export interface PageRequest {
  readonly method: string;
  /** Includes the query. */
  readonly path: string;
  readonly from: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface PageAnswer {
  readonly status: number;
  readonly type?: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export type Serve = (request: PageRequest) => PageAnswer | Promise<PageAnswer>;

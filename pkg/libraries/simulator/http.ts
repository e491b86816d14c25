export interface SimulatedRequest {
  readonly method: string;
  /** Includes the query. */
  readonly path: string;
  readonly from: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface SimulatedResponse {
  readonly status: number;
  readonly type?: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export type HttpHandler = (request: SimulatedRequest) => SimulatedResponse | Promise<SimulatedResponse>;

/** The cause of a {@link WalrusError}. */
export type WalrusErrorCode =
  /** The gateway or too many storage nodes did not answer. A later attempt may succeed. */
  | 'Unavailable'
  /** The network refused the request, or would refuse it. */
  | 'Refused'
  /** The blob, file or object does not exist, or has expired. */
  | 'NotFound'
  /** The gateway charges for reads. */
  | 'PaymentRequired'
  /** An answer is malformed or forged, or contradicts what the ledger proves. */
  | 'VerificationFailed'
  /** A proof is genuine, but shows an old state of the ledger. */
  | 'StaleState'
  /** The key is missing or wrong, or the blob was changed or truncated. */
  | 'DecryptionFailed'
  /** The blob is not a collection, or its manifest breaks a rule. */
  | 'InvalidCollection';

interface Details {
  readonly cause?: unknown;
  readonly status?: number;
  readonly reason?: string | undefined;
  readonly retryAfter?: number | undefined;
}

/**
 * A call failed. A bad argument causes a `TypeError` or `RangeError` instead. A cancelled call throws its signal's reason, unless the
 * outcome of its transaction is unknown.
 */
export class WalrusError extends Error {
  override readonly name = 'WalrusError';
  readonly code: WalrusErrorCode;
  /** The HTTP status, if the gateway answered with an error. */
  readonly status: number | undefined;
  /** The gateway's or the ledger's name for the error, such as `EInsufficientBalance`. */
  readonly reason: string | undefined;
  /** The pause that the gateway asked for, in milliseconds. */
  readonly retryAfter: number | undefined;
  /** False when no WAL was spent. Otherwise repeat a store with its {@link idempotencyKey}. */
  mayHavePaid = false;
  /** The key of the store that failed. */
  idempotencyKey: string | undefined;

  constructor(code: WalrusErrorCode, message: string, details: Details = {}) {
    super(message, details);
    this.code = code;
    this.status = details.status;
    this.reason = details.reason;
    this.retryAfter = details.retryAfter;
  }

  /** Whether trying again later may help. */
  get isTransient(): boolean {
    return this.code === 'Unavailable' || this.code === 'StaleState';
  }
}

export function hasCode(error: unknown, code: WalrusErrorCode): error is WalrusError {
  return error instanceof WalrusError && error.code === code;
}

/** Runs work that follows a payment, and says so in its error. */
export async function afterPayment<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof WalrusError) error.mayHavePaid = true;
    throw error;
  }
}

/** Untrusted data breaks a rule of its format. {@link parsing} says which data it was. */
export class FormatError extends Error {}

/** The data may be valid, in a version of its format that this client does not know. */
export class LaterVersionError extends FormatError {}

export function demand(rule: boolean, problem: string): asserts rule {
  if (!rule) throw new FormatError(problem);
}

export function parsing<T>(code: WalrusErrorCode, subject: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof FormatError ? new WalrusError(code, `${subject} is invalid: ${error.message}.`, { cause: error }) : error;
  }
}

export function requireInteger(name: string, value: number, least: number): void {
  if (!Number.isSafeInteger(value) || value < least) throw new RangeError(`${name} must be a whole number from ${least} up, not ${value}.`);
}

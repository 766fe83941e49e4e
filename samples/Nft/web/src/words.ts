// How the page writes names, amounts, times and errors.
import { BaseError, ContractFunctionRevertedError, formatEther, HttpRequestError } from 'viem';

const MAX_NAME_BYTES = 64;

/** "01-morning-mist.webp" becomes "Morning mist". */
export function titleOf(file: string): string {
  const stem = file.replace(/\.\w+$/, '').replace(/^\d+[-_ ]+(?=\p{L})/u, '');
  const words = stem.replace(/[-_\s]+/g, ' ').trim() || 'Untitled';
  const title = words.charAt(0).toUpperCase() + words.slice(1);
  return title.slice(0, new TextEncoder().encodeInto(title, new Uint8Array(MAX_NAME_BYTES)).read);
}

export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

export function ether(wei: bigint): string {
  const value = Number(formatEther(wei));
  return `${value.toLocaleString('en', value < 1 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 3 })} ETH`;
}

export function bytes(size: number): string {
  return size < 1e6 ? `${Math.ceil(size / 1e3)} kB` : `${(size / 1e6).toFixed(1)} MB`;
}

export function day(seconds: bigint): string {
  return new Date(Number(seconds) * 1000).toLocaleDateString('en-GB', { dateStyle: 'medium' });
}

export function moment(seconds: bigint): string {
  return new Date(Number(seconds) * 1000).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
}

export function span(seconds: bigint): string {
  const days = Math.floor(Number(seconds) / 86_400);
  return days < 365 ? count(days, 'day') : count(Math.round(days / 36.5) / 10, 'year');
}

export function explain(error: unknown): string {
  if (!(error instanceof BaseError)) return error instanceof Error ? error.message : String(error);
  const cause = error.walk((link) => link instanceof ContractFunctionRevertedError || link instanceof HttpRequestError);
  if (cause instanceof HttpRequestError) return 'The chain does not answer.';
  if (cause instanceof ContractFunctionRevertedError && cause.data) return `The contract refused: ${cause.data.errorName}.`;
  return error.shortMessage;
}

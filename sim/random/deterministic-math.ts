/**
 * Logarithm, exponential and power functions that return the same bits on every machine and JavaScript
 * engine.
 *
 * JavaScript leaves the last bits of Math.log, Math.exp, Math.pow and Math.sin to the implementation. These
 * functions use only operations that IEEE 754 defines exactly (+, -, *, /, comparisons). Math.sqrt,
 * Math.floor and Math.abs are exact too, so models may use them. The method is that of fdlibm (Sun
 * Microsystems, 1993): argument reduction to a small interval, then a minimax polynomial. Errors are below 1
 * unit in the last place.
 */

const view = new DataView(new ArrayBuffer(8));

// ln 2 in two parts; the high part has trailing zeros, so that its product with an exponent is exact.
const LN2_HIGH = 0.6931471803691238;
const LN2_LOW = 1.9082149292705877e-10;
const TWO_54 = 2 ** 54;

/**
 * The natural logarithm. Unlike `Math.log`, it is identical on every machine. Returns NaN below zero and
 * -Infinity at zero.
 */
export function log(x: number): number {
  if (!(x > 0)) return x === 0 ? -Infinity : NaN;
  if (x === Infinity) return Infinity;
  let exponent = 0;
  let scaled = x;
  if (x < 2.2250738585072014e-308) {
    scaled = x * TWO_54; // Subnormal: no implicit leading bit to read the exponent from.
    exponent = -54;
  }
  view.setFloat64(0, scaled);
  const high = view.getInt32(0);
  exponent += (high >> 20) - 1023;
  // Brings the mantissa into [sqrt(1/2), sqrt(2)), where f = mantissa - 1 is small on both sides.
  const mantissaHigh = high & 0xfffff;
  const carry = (mantissaHigh + 0x95f64) & 0x100000;
  view.setInt32(0, mantissaHigh | (carry ^ 0x3ff00000));
  exponent += carry >> 20;
  const f = view.getFloat64(0) - 1;

  const s = f / (2 + f);
  const z = s * s;
  const w = z * z;
  const odd =
    z * (0.6666666666666735 + w * (0.2857142874366239 + w * (0.1818357216161805 + w * 0.14798198605116586)));
  const even = w * (0.3999999999940942 + w * (0.22222198432149784 + w * 0.15313837699209373));
  const half = 0.5 * f * f;
  return exponent * LN2_HIGH - (half - (s * (half + odd + even) + exponent * LN2_LOW) - f);
}

/** `exp` reduces its argument by multiples of ln(2)/64, so that a short polynomial covers the remainder. */
const STEPS = 64;
const STEP_BITS = 6;
const STEPS_PER_E = STEPS * Math.LOG2E;
const LN2_STEP_HIGH = LN2_HIGH / STEPS;
const LN2_STEP_LOW = LN2_LOW / STEPS;
/** Makes every step count positive, so that truncation rounds down. */
const STEPS_OFFSET = 1 << 17;
/** 2^(i / 64), and 2^(i - 1022). */
const ROOTS_OF_TWO = Float64Array.from({ length: STEPS }, (_, i) => series((i * Math.LN2) / STEPS));
const POWERS_OF_TWO = powersOfTwo();

/**
 * e to the power x. Unlike `Math.exp`, it is identical on every machine. Returns Infinity above 709.78 and 0
 * below -745.13.
 */
export function exp(x: number): number {
  // Hot code: with `normal`, it dominates a log-normal sample. Tables make it twice as fast as fdlibm's
  // division and bit manipulation.
  if (!(x > -708 && x < 709)) return expAtEnd(x);
  const steps = ((x * STEPS_PER_E + (STEPS_OFFSET + 0.5)) | 0) - STEPS_OFFSET;
  const r = x - steps * LN2_STEP_HIGH - steps * LN2_STEP_LOW;
  const t = r * r;
  const rest = r + t * (1 / 2 + r * (1 / 6) + t * (1 / 24 + r * (1 / 120)));
  const root = ROOTS_OF_TWO[steps & (STEPS - 1)]!;
  return (root + root * rest) * POWERS_OF_TWO[(steps >> STEP_BITS) + 1022]!;
}

/** Handles arguments whose result may overflow or be subnormal. */
function expAtEnd(x: number): number {
  if (Number.isNaN(x)) return NaN;
  if (x > 709.782712893384) return Infinity;
  if (x < -745.1332191019411) return 0;
  // Square exp(x / 2), which is a normal number.
  const half = exp(x / 2);
  return half * half;
}

/** e to the power x by its Taylor series, for x in [0, 1). */
function series(x: number): number {
  let sum = 1;
  for (let i = 24; i > 0; i--) sum = 1 + (sum * x) / i;
  return sum;
}

function powersOfTwo(): Float64Array {
  const powers = new Float64Array(2_046);
  powers[0] = 2.2250738585072014e-308;
  for (let i = 1; i < powers.length; i++) powers[i] = 2 * powers[i - 1]!;
  return powers;
}

/**
 * base to the power exponent, for base >= 0. The relative error is about 1e-16 * (1 + |exponent *
 * log(base)|).
 */
export function pow(base: number, exponent: number): number {
  if (exponent === 0) return 1;
  if (base === 0) return exponent > 0 ? 0 : Infinity;
  return exp(exponent * log(base));
}

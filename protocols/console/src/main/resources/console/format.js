/** @fileoverview Numbers, sizes and times for people. */

/** @param {number} number @return {string} */
export function count(number) {
  return number.toLocaleString('en');
}

/** @param {number} number @param {string} noun @param {string=} plural @return {string} */
export function counted(number, noun, plural = noun + 's') {
  return `${count(number)} ${number === 1 ? noun : plural}`;
}

/** @param {number} number @return {string} */
function short(number) {
  return String(Number(number.toFixed(number < 10 ? 1 : 0)));
}

/** @param {number} bytes @return {string} */
export function size(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${short(bytes / 1024 ** power)} ${units[power]}`;
}

/** @param {number} millis @return {string} */
export function duration(millis) {
  if (millis > 0 && millis < 1) return `${short(millis * 1000)} µs`;
  if (millis < 1000) return `${short(millis)} ms`;
  if (millis < 120e3) return `${short(millis / 1000)} s`;
  if (millis < 7200e3) return `${short(millis / 60e3)} min`;
  return millis < 172800e3 ? `${short(millis / 3600e3)} h` : `${short(millis / 86400e3)} days`;
}

/** @param {(number|string)} time @return {string} with the date, unless that is today */
export function clock(time) {
  const date = new Date(time);
  const day = date.toDateString() === new Date().toDateString() ? '' : date.toLocaleDateString() + ' ';
  return day + date.toLocaleTimeString('en-GB');
}

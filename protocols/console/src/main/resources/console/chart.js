/** @fileoverview A chart of figures over time, by uPlot. */
import {size} from './format.js';
import {html, useEffect, useState} from './view.js';

/** @typedef {{label: string, colour: string, values: !Array<?number>}} `colour` is a variable of the style sheet */
let Series;

const HEIGHT = 170;
const POWERS_OF_TWO = Array.from({length: 50}, (_, exponent) => 2 ** exponent);

/** @param {!HTMLElement} box @param {string} variable @return {string} as a canvas takes it */
function colourOf(box, variable) {
  box.style.outlineColor = `var(--${variable})`;
  return getComputedStyle(box).outlineColor;
}

/** @param {{title: string, millis: !Array<number>, series: !Array<!Series>, format: function(number): string}} props @return {*} */
export function Chart({title, millis, series, format}) {
  const box = useState(/** @type {{current: ?HTMLElement}} */ ({current: null})).value;
  const plot = useState(/** @type {?uPlot} */ (null));
  useEffect(() => {
    const element = /** @type {!HTMLElement} */ (box.current);
    const axis = {stroke: () => colourOf(element, 'quiet'), grid: {stroke: () => colourOf(element, 'line'), width: 1}, ticks: {show: false}};
    const made = new uPlot({
      width: element.clientWidth, height: HEIGHT, cursor: {drag: {x: false}, y: false},
      scales: {y: {range: (_, least, most) => [0, most > 0 ? most * 1.1 : 1]}},
      axes: [{...axis, size: 30, space: 80, values: (_, ticks) => ticks.map(tick => new Date(tick * 1000).toLocaleTimeString('en-GB'))},
        {...axis, size: 66, ...(format === size ? {incrs: POWERS_OF_TWO} : {}), values: (_, ticks) => ticks.map(format)}],
      series: [{label: 'at', value: (_, time) => time === null ? 'now' : new Date(time * 1000).toLocaleTimeString('en-GB')},
        ...series.map(({label, colour}) => ({
          label, width: 1.5, points: {show: false}, stroke: () => colourOf(element, colour),
          // Without the pointer, the legend has the newest figure.
          value: (chart, value, index, at) => {
            const shown = at === null ? chart.data[index].at(-1) : value;
            return typeof shown === 'number' ? format(shown) : '–';
          },
        }))],
    }, [[], ...series.map(() => [])], element);
    const observer = new ResizeObserver(() => made.setSize({width: element.clientWidth, height: HEIGHT}));
    observer.observe(element);
    const scheme = window.matchMedia('(prefers-color-scheme: dark)');
    const redraw = () => made.redraw();
    scheme.addEventListener('change', redraw);
    plot.set(made);
    return () => {
      scheme.removeEventListener('change', redraw);
      observer.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(() => plot.value?.setData([millis.map(time => time / 1000), ...series.map(each => each.values)]), [plot.value, millis]);
  return html`<section><h2>${title}</h2><div class="chart" ref=${box}></div></section>`;
}

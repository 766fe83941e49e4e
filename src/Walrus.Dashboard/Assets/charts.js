// Shows a chart's values under the pointer, or at the point chosen with the arrow keys. The values come with the chart.
(() => {
  const create = (tag, className, ...children) => {
    const element = Object.assign(document.createElement(tag), { className });
    element.append(...children);
    return element;
  };
  const tooltip = create('div', 'chart-tooltip'), cursor = create('div', 'chart-cursor');
  tooltip.setAttribute('aria-live', 'polite');
  let current = null;

  const hide = () => {
    current = null;
    tooltip.remove();
    cursor.remove();
  };

  function show(plot, points, index) {
    if (!points[index]) return hide();
    const [place, heading, ...values] = points[index], box = plot.getBoundingClientRect(), x = box.left + place * box.width;
    const series = [...plot.parentElement.querySelectorAll('.legend > span')];
    current = { plot, index };
    tooltip.replaceChildren(heading, ...series.map((line, i) => create('p', line.className, `${line.dataset.name} `, create('b', '', values[i]))));
    if (!tooltip.isConnected) document.body.append(cursor, tooltip);
    const width = tooltip.offsetWidth, fitsRight = x + 12 + width < document.documentElement.clientWidth;
    Object.assign(cursor.style, { left: `${x + scrollX}px`, top: `${box.top + scrollY}px`, height: `${box.height}px` });
    Object.assign(tooltip.style, { left: `${Math.max(4, fitsRight ? x + 12 : x - 12 - width) + scrollX}px`, top: cursor.style.top });
  }

  function follow(event) {
    const plot = event.target.closest?.('.plot');
    if (!plot) return hide();
    const points = JSON.parse(plot.dataset.values), box = plot.getBoundingClientRect();
    const distances = points.map(([place]) => Math.abs(box.left + place * box.width - event.clientX));
    show(plot, points, distances.indexOf(Math.min(...distances)));
  }

  document.addEventListener('pointermove', follow);
  document.addEventListener('pointerdown', follow);
  document.addEventListener('focusout', event => { if (event.target === current?.plot) hide(); });
  addEventListener('popstate', hide);
  document.addEventListener('keydown', event => {
    const plot = event.target, step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!step || !plot.matches?.('.plot')) return hide();
    event.preventDefault();
    const points = JSON.parse(plot.dataset.values), last = points.length - 1;
    show(plot, points, current?.plot === plot ? Math.min(last, Math.max(0, current.index + step)) : last);
  });
})();

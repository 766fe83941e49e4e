'use client';
import { useEffect, useState } from 'react';

export default function Counter() {
  const [count, setCount] = useState();
  useEffect(() => setCount(0), []);
  return <button onClick={() => setCount(count + 1)}>{count}</button>;
}

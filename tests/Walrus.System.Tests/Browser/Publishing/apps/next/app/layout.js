import Counter from './counter';
import './style.css';

export default function Layout({ children }) {
  return <html lang="en"><body>{children}<Counter /></body></html>;
}

export const generateStaticParams = () => [{ name: 'odo' }];

export default async function Walrus({ params }) {
  return <h1>Walrus {(await params).name}</h1>;
}

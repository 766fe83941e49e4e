// Generated from clients/typescript/wallet. Run `node scripts/wallet.js` in clients/typescript to update it.
var Ws=Object.defineProperty;var D=(e,t,n)=>()=>{if(n)throw n[0];try{return e&&(t=e(e=0)),t}catch(r){throw n=[r],r}};var Gs=(e,t)=>{for(var n in t)Ws(e,n,{get:t[n],enumerable:!0})};function Ct(e,t){return e instanceof B&&e.code===t}function v(e,t){if(!e)throw new ht(t)}function _t(e,t,n){try{return n()}catch(r){
throw r instanceof ht?new B(e,`${t} is invalid: ${r.message}.`,{cause:r}):r}}function gt(e,t,n){if(!Number.isSafeInteger(
t)||t<n)throw new RangeError(`${e} must be a whole number from ${n} up, not ${t}.`)}var B,ht,Mt,Q=D(()=>{"use strict";B=
class extends Error{name="WalrusError";code;status;reason;retryAfter;mayHavePaid=!1;idempotencyKey;constructor(t,n,r={}){
super(n,r),this.code=t,this.status=r.status,this.reason=r.reason,this.retryAfter=r.retryAfter}get isTransient(){return this.
code==="Unavailable"||this.code==="StaleState"}};ht=class extends Error{},Mt=class extends ht{}});function Ut(e){return Vs.test(e)}function Dr(e){return zs.test(e)}function qr(e){if(!Ut(e))throw new TypeError(`Invalid \
id ${JSON.stringify(e)}: a blob or collection id has 43 characters of base64url.`);return e}function Bn(e){if(!/^0x[0-9a-fA-F]{1,64}$/.
test(e))throw new TypeError(`Invalid id ${JSON.stringify(e)}: an object or site id is 0x and up to 64 hexadecimal digits\
.`);return`0x${e.slice(2).toLowerCase().padStart(64,"0")}`}function fe(e){return e.toBase64({alphabet:"base64url",omitPadding:!0})}
function Hr(e){return Uint8Array.fromBase64(e,{alphabet:"base64url"})}function Re(e){return`0x${e.toHex()}`}function Wr(e){
return Uint8Array.fromHex(e.slice(2))}function ue(e,t){let n=0;for(;n<e.length&&e[n]===t[n];)n++;return Ur.indexOf(e.charAt(
n))-Ur.indexOf(t.charAt(n))}var Vs,zs,Fr,Ur,pt=D(()=>{"use strict";Vs=/^[\w-]{42}[AEIMQUYcgkosw048]$/,zs=/^0x[0-9a-f]{64}$/,
Fr="A".repeat(43);Ur="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"});function le(e,t){let n;try{n=JSON.parse(e)}catch(r){throw new ht("it is not JSON",{cause:r})}return t(n,"it")}function he(e,t){
return(n,r)=>(v(typeof n=="string"&&e(n),`${r} is not ${t}`),n)}function G(e){return(t,n)=>t==null?void 0:e(t,n)}function nt(e){
return(t,n)=>(v(Array.isArray(t),`${n} is not a list`),t.map(r=>e(r,`an item of ${n}`)))}function P(e){return(t,n)=>{let r=Ie(
t,n);return Object.fromEntries(Object.entries(e).map(([o,s])=>[o,s(r.get(o),o)]))}}var tt,pe,ct,Ys,Zs,J,On,et,ft,Ie,Pt=D(
()=>{"use strict";Q();pt();tt=he(()=>!0,"a string"),pe=he(Ut,"a blob id"),ct=he(Dr,"an object id"),Ys=he(e=>/^\d{1,20}$/.
test(e),"a decimal string"),Zs=he(e=>!Number.isNaN(Date.parse(e)),"a time"),J=(e,t)=>BigInt(Ys(e,t)),On=(e,t)=>Date.parse(
Zs(e,t)),et=(e,t)=>(v(typeof e=="number"&&Number.isSafeInteger(e)&&e>=0,`${t} is not a whole number`),e),ft=(e,t)=>(v(typeof e==
"boolean",`${t} is neither true nor false`),e);Ie=(e,t)=>(v(typeof e=="object"&&e!==null&&!Array.isArray(e),`${t} is not\
 an object`),new Map(Object.entries(e)))});function ut(e,t){let n=e[t];if(n===void 0)throw new RangeError(`There is no item ${t} among ${e.length}.`);return n}function Dt(e,t){
let n=0;for(let r of e)n+=t(r);return n}function Gr(e){return e.reduce((t,n)=>Math.min(t,n),Number.POSITIVE_INFINITY)}function je(e,t){
return Array.from({length:Math.ceil(e.length/t)},(n,r)=>e.slice(r*t,(r+1)*t))}function qt(e,t){return e.every((n,r)=>r===
0||t(ut(e,r-1),n)<0)}var Et=D(()=>{"use strict"});function Ht(e){return Xs.encode(e)}function St(e){let t=new Uint8Array(Dt(e,r=>r.length)),n=0;for(let r of e)t.set(r,n),
n+=r.length;return t}function Vr(e){return crypto.getRandomValues(new Uint8Array(e))}var Xs,Tt=D(()=>{"use strict";Et();
Xs=new TextEncoder});async function ve(e,t=Number.POSITIVE_INFINITY){let n=[],r=0;for await(let o of e){if(r+=o.length,r>t)throw new B("Verif\
icationFailed",`The gateway's response has more than ${t} bytes.`);n.push(o)}return St(n)}var $c,Rn=D(()=>{"use strict";
Tt();Q();$c={start:0,end:Number.POSITIVE_INFINITY}});async function ke(e,t){t?.throwIfAborted(),await new Promise(n=>{let r=()=>{clearTimeout(o),t?.removeEventListener("abor\
t",r),n()},o=setTimeout(r,e);t?.addEventListener("abort",r)}),t?.throwIfAborted()}var Yr,oi,si,Ne,In=D(()=>{"use strict";
Q();Yr=3e4,oi=100,si=36e5,Ne=class{#e;#t;#n;#r=0;#s=0;#o;constructor(t,n,r){this.#e=t,this.#t=n,this.#n=r}reached(t){t<=
this.#s||(this.#s=t,this.#r=0,this.#o=void 0)}async pauseAfter(t){if(t instanceof B&&this.#a(t)){let r=Math.max(t.retryAfter??
this.#t,oi);return ke(Math.min(r,Yr),this.#n)}if(!(t instanceof B&&t.isTransient)||++this.#r>=this.#e)throw t;let n=Math.
max(this.#t*2**(this.#r-1),t.retryAfter??0);await ke(Math.min(n,Yr),this.#n)}#a(t){return t.reason!=="READS_PAUSED"||this.#e===
1?!1:(this.#o??=Date.now(),Date.now()-this.#o<si)}async run(t){for(;;)try{return await t()}catch(n){await this.pauseAfter(
n)}}}});async function jn(e,t,n,r){let o=[],s;do{let i=await e.get(`v1/ledger/accounts/${t}/stakes`,{limit:1e3,after:s,minHeight:n},
di,r);if(i.after!==void 0&&s!==void 0&&i.after<=s)throw new B("VerificationFailed","The gateway's list does not end.");o.
push(...i.stakes),s=i.after}while(s!==void 0);return o}function Zr({canVote:e,votes:t},n){return e&&t.every(r=>r.proposal!==
n)}async function Xr(e,t,n){return(await e.get("v1/ledger/proposals",{minHeight:t},fi,n)).proposals}async function Le(e,t){
return(await e.get("v1/ledger/nodes",{},ui,t)).nodes}async function Kr(e,t,n){return(await e.get("v1/ledger/yields",{},li,
n)).nodes.find(({id:o})=>o===t)?.warnings.map(({message:o})=>o)??[]}function Me(e){return Vt/1000n+3n*(e?.storeFee??0n)}
var Vt,ci,di,fi,ui,li,zt=D(()=>{"use strict";Pt();Q();Vt=1000000000n,ci=P({id:ct,node:ct,nodeName:tt,principal:J,worth:J,
earnings:nt(P({epoch:et,earned:J})),canWithdraw:ft,withdrawEpoch:G(et),withdrawableEpoch:et,canVote:ft,votes:nt(P({proposal:ct})),
warnings:nt(P({message:tt}))}),di=P({stakes:nt(ci),after:G(ct)});fi=P({proposals:nt(P({id:ct,title:tt,details:tt,isPassing:ft}))});
ui=P({nodes:nt(P({id:ct,name:tt,account:ct}))});li=P({nodes:nt(P({id:ct,warnings:nt(P({message:tt}))}))})});function hi(e){let t=Math.floor((e-1)/3);return[e-2*t,e-t]}function Qr(e){let[t,n]=hi(e);return t*n*65534}var Jr=D(()=>{
"use strict"});function Yt(e,t){let n=(r,o)=>{let s=mi(r,o);return v(s.nShards>=4&&s.nShards<=1e3,`no network has ${s.nShards} shards`),
v(s.epochDurationMs>0&&s.maxEpochsAhead>0,"the network has no epochs"),s};return e.get("v1/ledger/info",{},n,t)}async function Zt(e,t,n,r){
try{return await e.get(`v1/ledger/accounts/${t}`,{limit:1,minHeight:n},yi,r)}catch(o){if(o instanceof B&&o.reason==="ACC\
OUNT_NOT_FOUND")return;throw o}}function _n(e,t,n){let r=(o,s)=>{let i=Ie(o,s);if(i.get("type")==="sharedBlob")return vn(
i.get("blob"),"blob");if(i.get("type")==="blob")return vn(o,s);throw new B("NotFound",`Object ${t} is not a blob.`)};return e.
get(`v1/ledger/objects/${t}`,{},r,n)}async function*Pn(e,t,n,r){let o;do{let s=await e.get(`v1/${t}`,{owner:n,after:o},wi,
r);if(s.after!==void 0&&s.after===o)throw new B("VerificationFailed","The gateway's list does not end.");yield*s.objects,
o=s.after}while(o!==void 0)}async function Xt(e,t,n,r,{probe:o,required:s}={}){let i=[];for(let a of je(t,pi)){let c={blobs:[
...new Set(a)].join(","),owner:n,probe:o},{blobs:f,renewalFee:u}=await(s?xi(e,c,r):e.get("v1/holdings",c,gi,r));for(let h of a){
let p=f.find(m=>m.blobId===h);if(!p)throw new B("VerificationFailed",`The gateway was asked who holds blob ${h}, but lef\
t it out.`);i.push({...p,renewalFee:u})}}return i}function xi(e,t,n){let r=P({renewalFee:J,blobs:nt(to),probed:G(ft)});return e.
retries(n).run(async()=>{let s=await(await e.send("v1/holdings",{query:t,headers:{Accept:"application/json"},signal:n})).
json(r);if(s.probed!==!1)return s;throw new B("Unavailable","The gateway is busy, and could not check that the nodes hav\
e the blobs.")})}var pi,mi,yi,bi,vn,wi,to,gi,sd,id,ad,At=D(()=>{"use strict";Et();Pt();Q();pi=100,mi=P({networkId:ct,epoch:et,
epochStart:G(On),epochDurationMs:et,maxEpochsAhead:et,nShards:et,prices:P({storagePricePerUnit:J,readPricePerMib:G(J)}),
head:P({time:On}),fees:G(P({storeFee:J,defaultMaxFee:J}))});yi=P({balance:J,nonce:et});bi=(e,t)=>new Map([...Ie(e??{},t)].
map(([n,r])=>[n,tt(r,"an attribute")])),vn=P({id:ct,blobId:pe,certifiedEpoch:G(et),deletable:ft,storage:P({endEpoch:et,storageSize:J}),
attributes:bi});wi=P({objects:nt(vn),after:G(ct)});to=P({blobId:pe,endEpoch:G(et),encodingType:G(tt),unreadable:G(ft),permanentEndEpoch:G(
et),owned:G(nt(P({objectId:ct,endEpoch:et,deletable:ft,contentType:G(tt)}))),kept:G(P({objectId:ct,endEpoch:et,funds:J,fundedUntilEpoch:et}))}),
gi=P({renewalFee:J,blobs:nt(to)});sd=P({maxBodySize:G(J),maxBlobSize:G(J)}),id=P({compactPacks:G(ft),balancedPacks:G(ft)}),
ad=P({url:tt})});var Kt,eo=D(()=>{"use strict";Tt();pt();Kt=class{#e=new Uint8Array(256);#t=0;fixed(t){if(this.#t+t.length>this.#e.length){
let n=new Uint8Array(2*(this.#t+t.length));n.set(this.#e),this.#e=n}return this.#e.set(t,this.#t),this.#t+=t.length,this}u8(t){
return this.#n(t,1)}u16(t){return this.#n(t,2)}u32(t){return this.#n(t,4)}u64(t){return this.#n(t,8)}uleb(t){return t<128?
this.u8(t):this.u8(t&127|128).uleb(t>>>7)}bool(t){return this.u8(t?1:0)}bytes(t){return this.uleb(t.length).fixed(t)}string(t){
return this.bytes(Ht(t))}hash(t){return this.fixed(Uint8Array.fromHex(t))}blobId(t){return this.fixed(Hr(t))}objectId(t){
return this.fixed(Wr(t))}vector(t,n){this.uleb(t.length);for(let r of t)n(r);return this}toBytes(){return this.#e.slice(
0,this.#t)}#n(t,n){let r=BigInt(t),o=[];for(;o.length<n;r>>=8n)o.push(Number(r&255n));if(r!==0n)throw new RangeError(`${t}\
 does not fit an unsigned integer of ${8*n} bits.`);return this.fixed(o)}}});function Ce(e){return e instanceof Uint8Array||ArrayBuffer.isView(e)&&e.constructor.name==="Uint8Array"&&"BYTES_PER_ELEM\
ENT"in e&&e.BYTES_PER_ELEMENT===1}function lt(e,t=""){if(typeof e!="number")throw new TypeError(me(t)+"expected number, \
got "+typeof e);if(!Number.isSafeInteger(e)||e<0)throw new RangeError(me(t)+"expected integer >= 0, got "+e);return e}function oo(e,t=""){
if(typeof e!="boolean")throw new TypeError(me(t)+"expected boolean, got type="+typeof e);return e}function it(e,t,n=""){
if(Ce(e)&&(t===void 0||e.length===t))return e;t!==void 0&&lt(t,"length");let r=Ce(e),o=t!==void 0?` of length ${t}`:"",s=r?
`length=${e.length}`:`type=${typeof e}`,i=me(n)+"expected Uint8Array"+o+", got "+s;throw r?new RangeError(i):new TypeError(
i)}function kn(e){return Uint8Array.from(it(e))}function Qt(e,t=!0){if(t!==!0&&t!==!1)throw new TypeError('"checkFinishe\
d" expected boolean, got type='+typeof t);if(e.destroyed)throw new Error("hash was destroyed");if(t&&e.finished)throw new Error(
"digest() was already called")}function Ue(e,t){it(e,void 0,"output");let n=t.outputLen;if(!(e.length>=n))throw new RangeError(
'"output" expected length >= '+n)}function Fe(e){return new Uint32Array(e.buffer,e.byteOffset,Math.floor(e.byteLength/4))}
function Nt(...e){for(let t=0;t<e.length;t++)e[t].fill(0)}function $n(e){return new DataView(e.buffer,e.byteOffset,e.byteLength)}
function so(e){return e<<24&4278190080|e<<8&16711680|e>>>8&65280|e>>>24&255}function Ai(e){for(let t=0;t<e.length;t++)e[t]=
so(e[t]);return e}function He(e){if(it(e),ao)return e.toHex();let t=[],n="";for(let r of e)t.push(Si[r]),t.length===4096&&
(n+=t.join(""),t.length=0);return n+t.join("")}function ro(e){return e>=48&&e<=57?e-48:e>=65&&e<=70?e-55:e>=97&&e<=102?e-
87:void 0}function We(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);if(ao)try{return Uint8Array.
fromHex(e)}catch(o){throw o instanceof SyntaxError?new RangeError(o.message):o}let t=e.length,n=t/2;if(t%2)throw new RangeError(
"hex string expected, got unpadded hex of length "+t);let r=new Uint8Array(n);for(let o=0,s=0;o<n;o++,s+=2){let i=ro(e.charCodeAt(
s)),a=ro(e.charCodeAt(s+1));if(i===void 0||a===void 0){let c=e[s]+e[s+1];throw new RangeError('hex string expected, got \
non-hex character "'+c+'" at index '+s)}r[o]=i*16+a}return r}function Ln(...e){let t=0;for(let r=0;r<e.length;r++){let o=e[r];
it(o),t+=o.length}let n=new Uint8Array(t);for(let r=0,o=0;r<e.length;r++){let s=e[r];n.set(s,o),o+=s.length}return n}function co(e,t,n="\
opts",r=[]){no(e,"defaults"),t!==void 0&&no(t,n);let o=Object.assign(Object.create(null),e,t);if(t===void 0)return o;let s=Object.
getPrototypeOf(t);if((s===Object.prototype||s===null)&&Object.getOwnPropertyNames(t).length===Object.keys(t).length)return o;
for(let i of r.concat(Object.keys(e)))if(Nn(t,i))Object.prototype.propertyIsEnumerable.call(t,i)||(o[i]=t[i]);else if(i in
t){for(let a=s;a!==null;a=Object.getPrototypeOf(a))if(Nn(a,i)){if(a===Object.prototype)break;throw new TypeError(`"${i}"\
 option must be an own property`)}}return o}function Ge(e,t,n,r=!1){let o=Uint8Array.prototype,s=Object.getPrototypeOf,i=ArrayBuffer.
isView,a=Object.prototype.hasOwnProperty,c=Object.getOwnPropertyDescriptor(s(o),Symbol.toStringTag).get;return Object.freeze(
Object.assign((u,h)=>r&&h!==void 0||!i(u)||s(u)!==o||c.call(u)!=="Uint8Array"||a.call(u,"length")||a.call(u,"buffer")||a.
call(u,"byteOffset")||a.call(u,"byteLength")||u.length>t?e(u,h):n(u,u.length),e))}function Ti(e,t,n){let r=t(void 0);return e.
outputLen=r.outputLen,e.blockLen=r.blockLen,e.canXOF=r.canXOF,e.create=o=>t(o),n&&Object.assign(e,n),Object.freeze(e)}function ye(e,t){
return Ti((r,o)=>{let s=e(o);try{return s.update(r).digest()}catch(i){throw s.destroy(),i}},e,t)}function fo(e=32){lt(e,
"bytesLength");let t=typeof globalThis=="object"?globalThis.crypto:null;if(typeof t?.getRandomValues!="function")throw new Error(
"crypto.getRandomValues must be defined");if(e>65536)throw new RangeError(`"bytesLength" expected <= 65536, got ${e}`);return t.
getRandomValues(new Uint8Array(e))}var me,Nn,Ei,no,De,qe,io,ao,Si,Mn,Jt=D(()=>{me=e=>e?`"${e}" `:"",Nn=(e,t)=>Object.prototype.
hasOwnProperty.call(e,t);Ei=(e,t)=>{if(e===null||typeof e!="object"||Array.isArray(e)||Object.prototype.toString.call(e)!==
"[object Object]")throw new TypeError(me(t==="object"?"":t)+"expected object, got type="+typeof e)},no=(e,t)=>{if(Ei(e,t),
ArrayBuffer.isView(e))throw new TypeError(`"${t}" expected object, got ArrayBuffer view`);if(Nn(e,"__proto__"))throw new TypeError(
`"${t}.__proto__" is not allowed`)};De=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;qe=De?e=>e:e=>so(e)>>>
0;io=De?e=>e:Ai,ao=typeof Uint8Array.from([]).toHex=="function"&&typeof Uint8Array.fromHex=="function",Si=Array.from({length:256},
(e,t)=>t.toString(16).padStart(2,"0"));Mn=e=>({oid:Uint8Array.from([6,9,96,134,72,1,101,3,4,2,e])})});var uo,lo=D(()=>{uo=(()=>{let e="0123456789abcdefea489fd61c02b753b8c052fdae3671947931dcbe265a40f8905724afe1bc683d2c6a0b8\
34d75fe19c51fed4a0763928bdb7ec13950f4862a6fe9b308c2d714a5a2847615fb9e3cd0",t=new Uint8Array(256);for(let n=0;n<256;n++)t[n]=
parseInt(e[n%160],16);return t})()});function ho(e,t,n,r){let o=Bi(n),s=Oi(n);e.setUint32(t,r?s:o,r),e.setUint32(t+4,r?o:s,r)}var Bi,Oi,po=D(()=>{Bi=e=>e/2**
32|0,Oi=e=>e>>>0});function Cn(e,t,n){let r=0;for(let o=2,s=0;s<e.length;o++){let i=2;for(;o%i;)i++;if(i===o){let a=t(o)%1*4294967296|0;e[s++]=
a,r=(r<<5)-r+a|0}}if(r!==n)throw new Error("invalid SHA2 constants");return e}var be,Un,Fn,mo=D(()=>{po();Jt();be=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(t,n,r,o){
lt(t,"blockLen"),lt(n,"outputLen"),lt(r,"padOffset"),oo(o,"isLE"),this.blockLen=t,this.outputLen=n,this.padOffset=r,this.
isLE=o,this.buffer=new Uint8Array(t),this.view=$n(this.buffer)}update(t){Qt(this),it(t);let{view:n,buffer:r,blockLen:o}=this,
s=t.length,i=!1;for(let a=0;a<s;){let c=Math.min(o-this.pos,s-a);if(c===o){if(s-a<2*o&&t.byteLength-a>=o){r.set(s===o?t:
t.subarray(a,a+o)),this.process(n,0),r.fill(0),a+=o,i=!0;continue}let f=$n(t);for(;o<=s-a;a+=o)this.process(f,a);i=!0;continue}
r.set(a===0&&c===s?t:t.subarray(a,a+c),this.pos),this.pos+=c,a+=c,this.pos===o&&(this.process(n,0),this.pos=0,i=!0)}return this.
length+=t.length,i&&this.roundClean(),this}digestInto(t){Qt(this),Ue(t,this),this.finished=!0;let{buffer:n,view:r,blockLen:o,
isLE:s}=this,{pos:i}=this;n[i++]=128,n.fill(0,i),this.padOffset>o-i&&(this.process(r,0),n.fill(0)),ho(r,o-8,this.length*
8,s),this.process(r,0),this.roundClean();let a=this.outputLen,c=a/4,f=this.get();if(a%4||c>f.length)throw new Error("inv\
alid outputLen");for(let u=0,h=0;u<c;u++,h+=4){let p=f[u];s?(t[h]=p,t[h+1]=p>>>8,t[h+2]=p>>>16,t[h+3]=p>>>24):(t[h]=p>>>
24,t[h+1]=p>>>16,t[h+2]=p>>>8,t[h+3]=p)}}digest(){let{buffer:t,outputLen:n}=this;this.digestInto(t);let r=t.slice(0,n);return this.
destroy(),r}_cloneIntoMeta(t){let{buffer:n,length:r,finished:o,destroyed:s,pos:i}=this;return t.destroyed=s,t.finished=o,
t.length=r,t.pos=i,i&&t.buffer.set(n),t}clone(){return this._cloneInto()}};Un=Cn(new Uint32Array(8),Math.sqrt,-1516613119),
Fn=Uint32Array.from([1779033703,4089235720,3144134277,2227873595,1013904242,4271175723,2773480762,1595750129,1359893119,
2917565137,2600822924,725511199,528734635,4215389547,1541459225,327033209])});function ji(e,t={},n,r,o){if(lt(n),e<=0||e>n)throw new Error('"dkLen" must be 1..'+n+", got "+e);let{key:s,salt:i,personalization:a}=t;
if(s!==void 0&&(it(s,void 0,"key"),s.length<1||s.length>n))throw new Error('"key" expected to be undefined or of length=\
1..'+n);i!==void 0&&it(i,r,"salt"),a!==void 0&&it(a,o,"personalization")}var Ri,ot,Ii,Ve,Dn,qn,yo,bo=D(()=>{lo();Jt();Ri=
["dkLen","key","salt","personalization"],ot=Int32Array.from([4089235720,1779033703,2227873595,3144134277,4271175723,1013904242,
1595750129,2773480762,2917565137,1359893119,725511199,2600822924,4215389547,528734635,327033209,1541459225]),Ii=(()=>{let e=new Uint8Array(
192);for(let t=0;t<192;t++)e[t]=uo[t]<<1;return e})(),Ve=io;Dn=class{S;buffer;buffer32;words;finished=!1;destroyed=!1;length=0;pos=0;blockLen;outputLen;canXOF=!1;constructor(t,n,r){
lt(t),lt(n),this.blockLen=t,this.outputLen=n,this.buffer=new Uint8Array(t),this.words=r||Uint32Array,this.buffer32=new this.
words(this.buffer.buffer,0,t>>>2)}update(t){Qt(this),it(t);let{blockLen:n,buffer:r,buffer32:o}=this,s=t.length,i=t.byteOffset,
a=t.buffer;for(let c=0;c<s;){this.pos===n&&(Ve(o),this.compress(o,0,!1),Ve(o),this.pos=0);let f=Math.min(n-this.pos,s-c),
u=i+c;if(De&&f===n&&!(u%4)&&c+f<s){let h=new this.words(a,u,Math.floor((s-c)/4));for(let p=0;c+n<s;p+=o.length,c+=n)this.
length+=n,this.compress(h,p,!1);continue}r.set(c===0&&f===s?t:t.subarray(c,c+f),this.pos),this.pos+=f,this.length+=f,c+=
f}return this}digestInto(t){if(Qt(this),Ue(t,this),t.byteOffset&3)throw new RangeError('"output" expected 4-byte aligned\
 byteOffset, got '+t.byteOffset);let{pos:n,buffer32:r}=this;this.finished=!0,this.buffer.fill(0,n),Ve(r),this.compress(r,
0,!0),Ve(r);let o=this.get(),s=t===this.buffer?r:Fe(t),i=Math.floor(this.outputLen/4);for(let u=0;u<i;u++)s[u]=qe(o[u]);
let a=this.outputLen%4;if(!a)return;let c=i*4,f=o[i];for(let u=0;u<a;u++)t[c+u]=f>>>8*u}digest(){let{buffer:t,outputLen:n}=this;
this.digestInto(t);let r=t.slice(0,n);return this.destroy(),r}_cloneInto(t){let{buffer:n,length:r,finished:o,destroyed:s,
outputLen:i,pos:a}=this;return t||=new this.constructor({dkLen:i}),this.S&&t.S.set(this.S),t.buffer.set(n),t.destroyed=s,
t.finished=o,t.length=r,t.pos=a,t.outputLen=i,t}clone(){return this._cloneInto()}},qn=class extends Dn{S=ot.slice();constructor(t={}){
t=co({},t,"opts",Ri);let n=t.dkLen===void 0?64:t.dkLen;super(128,n,Int32Array),ji(n,t,64,16,16);let{key:r,personalization:o,
salt:s}=t,i=0;r!==void 0&&(it(r,void 0,"key"),i=r.length);let a=this.S;if(a[0]^=this.outputLen|i<<8|65536|1<<24,s!==void 0){
let c=Fe(kn(s));for(let f=0;f<4;f++)a[8+f]^=qe(c[f])}if(o!==void 0){let c=Fe(kn(o));for(let f=0;f<4;f++)a[12+f]^=qe(c[f])}
if(r!==void 0){let c=new Uint8Array(this.blockLen);c.set(r),this.update(c),Nt(c)}}get(){return this.S}compress(t,n,r){let o=this.
length,s=this.S,i=s[0],a=s[1],c=s[2],f=s[3],u=s[4],h=s[5],p=s[6],m=s[7],x=s[8],E=s[9],g=s[10],I=s[11],N=s[12],O=s[13],y=s[14],
w=s[15],A=ot[0],M=ot[1],$=ot[2],C=ot[3],k=ot[4],_=ot[5],L=ot[6],U=ot[7],F=ot[8]^(o|0),q=ot[9]^(o/4294967296|0),b=ot[10],
T=ot[11],R=r?~ot[12]:ot[12],j=r?~ot[13]:ot[13],H=ot[14],V=ot[15],l=0,d=0,S=0,X=Ii;for(let K=0;K<192;K+=16)S=X[K],d=i+x|0,
l=+(d>>>0<i>>>0),i=d+t[n+S]|0,l=l+ +(i>>>0<d>>>0)|0,a=((a+E|0)+t[n+S+1]|0)+l|0,l=q^a,d=F^i,q=d,F=l,d=A+F|0,M=(M+q|0)+ +(d>>>
0<A>>>0)|0,A=d,l=E^M,d=x^A,E=l>>>24|d<<8,x=l<<8|d>>>24,S=X[K+1],d=i+x|0,l=+(d>>>0<i>>>0),i=d+t[n+S]|0,l=l+ +(i>>>0<d>>>0)|
0,a=((a+E|0)+t[n+S+1]|0)+l|0,l=q^a,d=F^i,q=l>>>16|d<<16,F=l<<16|d>>>16,d=A+F|0,M=(M+q|0)+ +(d>>>0<A>>>0)|0,A=d,l=E^M,d=x^
A,E=l<<1|d>>>31,x=l>>>31|d<<1,S=X[K+2],d=c+g|0,l=+(d>>>0<c>>>0),c=d+t[n+S]|0,l=l+ +(c>>>0<d>>>0)|0,f=((f+I|0)+t[n+S+1]|0)+
l|0,l=T^f,d=b^c,T=d,b=l,d=$+b|0,C=(C+T|0)+ +(d>>>0<$>>>0)|0,$=d,l=I^C,d=g^$,I=l>>>24|d<<8,g=l<<8|d>>>24,S=X[K+3],d=c+g|0,
l=+(d>>>0<c>>>0),c=d+t[n+S]|0,l=l+ +(c>>>0<d>>>0)|0,f=((f+I|0)+t[n+S+1]|0)+l|0,l=T^f,d=b^c,T=l>>>16|d<<16,b=l<<16|d>>>16,
d=$+b|0,C=(C+T|0)+ +(d>>>0<$>>>0)|0,$=d,l=I^C,d=g^$,I=l<<1|d>>>31,g=l>>>31|d<<1,S=X[K+4],d=u+N|0,l=+(d>>>0<u>>>0),u=d+t[n+
S]|0,l=l+ +(u>>>0<d>>>0)|0,h=((h+O|0)+t[n+S+1]|0)+l|0,l=j^h,d=R^u,j=d,R=l,d=k+R|0,_=(_+j|0)+ +(d>>>0<k>>>0)|0,k=d,l=O^_,
d=N^k,O=l>>>24|d<<8,N=l<<8|d>>>24,S=X[K+5],d=u+N|0,l=+(d>>>0<u>>>0),u=d+t[n+S]|0,l=l+ +(u>>>0<d>>>0)|0,h=((h+O|0)+t[n+S+
1]|0)+l|0,l=j^h,d=R^u,j=l>>>16|d<<16,R=l<<16|d>>>16,d=k+R|0,_=(_+j|0)+ +(d>>>0<k>>>0)|0,k=d,l=O^_,d=N^k,O=l<<1|d>>>31,N=
l>>>31|d<<1,S=X[K+6],d=p+y|0,l=+(d>>>0<p>>>0),p=d+t[n+S]|0,l=l+ +(p>>>0<d>>>0)|0,m=((m+w|0)+t[n+S+1]|0)+l|0,l=V^m,d=H^p,
V=d,H=l,d=L+H|0,U=(U+V|0)+ +(d>>>0<L>>>0)|0,L=d,l=w^U,d=y^L,w=l>>>24|d<<8,y=l<<8|d>>>24,S=X[K+7],d=p+y|0,l=+(d>>>0<p>>>0),
p=d+t[n+S]|0,l=l+ +(p>>>0<d>>>0)|0,m=((m+w|0)+t[n+S+1]|0)+l|0,l=V^m,d=H^p,V=l>>>16|d<<16,H=l<<16|d>>>16,d=L+H|0,U=(U+V|0)+
+(d>>>0<L>>>0)|0,L=d,l=w^U,d=y^L,w=l<<1|d>>>31,y=l>>>31|d<<1,S=X[K+8],d=i+g|0,l=+(d>>>0<i>>>0),i=d+t[n+S]|0,l=l+ +(i>>>0<
d>>>0)|0,a=((a+I|0)+t[n+S+1]|0)+l|0,l=V^a,d=H^i,V=d,H=l,d=k+H|0,_=(_+V|0)+ +(d>>>0<k>>>0)|0,k=d,l=I^_,d=g^k,I=l>>>24|d<<
8,g=l<<8|d>>>24,S=X[K+9],d=i+g|0,l=+(d>>>0<i>>>0),i=d+t[n+S]|0,l=l+ +(i>>>0<d>>>0)|0,a=((a+I|0)+t[n+S+1]|0)+l|0,l=V^a,d=
H^i,V=l>>>16|d<<16,H=l<<16|d>>>16,d=k+H|0,_=(_+V|0)+ +(d>>>0<k>>>0)|0,k=d,l=I^_,d=g^k,I=l<<1|d>>>31,g=l>>>31|d<<1,S=X[K+
10],d=c+N|0,l=+(d>>>0<c>>>0),c=d+t[n+S]|0,l=l+ +(c>>>0<d>>>0)|0,f=((f+O|0)+t[n+S+1]|0)+l|0,l=q^f,d=F^c,q=d,F=l,d=L+F|0,U=
(U+q|0)+ +(d>>>0<L>>>0)|0,L=d,l=O^U,d=N^L,O=l>>>24|d<<8,N=l<<8|d>>>24,S=X[K+11],d=c+N|0,l=+(d>>>0<c>>>0),c=d+t[n+S]|0,l=
l+ +(c>>>0<d>>>0)|0,f=((f+O|0)+t[n+S+1]|0)+l|0,l=q^f,d=F^c,q=l>>>16|d<<16,F=l<<16|d>>>16,d=L+F|0,U=(U+q|0)+ +(d>>>0<L>>>
0)|0,L=d,l=O^U,d=N^L,O=l<<1|d>>>31,N=l>>>31|d<<1,S=X[K+12],d=u+y|0,l=+(d>>>0<u>>>0),u=d+t[n+S]|0,l=l+ +(u>>>0<d>>>0)|0,h=
((h+w|0)+t[n+S+1]|0)+l|0,l=T^h,d=b^u,T=d,b=l,d=A+b|0,M=(M+T|0)+ +(d>>>0<A>>>0)|0,A=d,l=w^M,d=y^A,w=l>>>24|d<<8,y=l<<8|d>>>
24,S=X[K+13],d=u+y|0,l=+(d>>>0<u>>>0),u=d+t[n+S]|0,l=l+ +(u>>>0<d>>>0)|0,h=((h+w|0)+t[n+S+1]|0)+l|0,l=T^h,d=b^u,T=l>>>16|
d<<16,b=l<<16|d>>>16,d=A+b|0,M=(M+T|0)+ +(d>>>0<A>>>0)|0,A=d,l=w^M,d=y^A,w=l<<1|d>>>31,y=l>>>31|d<<1,S=X[K+14],d=p+x|0,l=
+(d>>>0<p>>>0),p=d+t[n+S]|0,l=l+ +(p>>>0<d>>>0)|0,m=((m+E|0)+t[n+S+1]|0)+l|0,l=j^m,d=R^p,j=d,R=l,d=$+R|0,C=(C+j|0)+ +(d>>>
0<$>>>0)|0,$=d,l=E^C,d=x^$,E=l>>>24|d<<8,x=l<<8|d>>>24,S=X[K+15],d=p+x|0,l=+(d>>>0<p>>>0),p=d+t[n+S]|0,l=l+ +(p>>>0<d>>>
0)|0,m=((m+E|0)+t[n+S+1]|0)+l|0,l=j^m,d=R^p,j=l>>>16|d<<16,R=l<<16|d>>>16,d=$+R|0,C=(C+j|0)+ +(d>>>0<$>>>0)|0,$=d,l=E^C,
d=x^$,E=l<<1|d>>>31,x=l>>>31|d<<1;s[0]^=i^A,s[1]^=a^M,s[2]^=c^$,s[3]^=f^C,s[4]^=u^k,s[5]^=h^_,s[6]^=p^L,s[7]^=m^U,s[8]^=
x^F,s[9]^=E^q,s[10]^=g^b,s[11]^=I^T,s[12]^=N^R,s[13]^=O^j,s[14]^=y^H,s[15]^=w^V}destroy(){this.destroyed=!0,Nt(this.buffer32,
this.S)}},yo=ye(e=>new qn(e))});function Eo(e,t,n){e[t]=n>>>24,e[t+1]=n>>>16,e[t+2]=n>>>8,e[t+3]=n}function Ao(e,t){let n=e[0],r=e[1],o=e[2],s=e[3],i=e[4],
a=e[5],c=e[6],f=e[7],u=0,h=0;for(let p=0;p<64;p+=2){let m=p&15,x=t[m];if(p>=16){let I=t[m+1&15],N=t[m+14&15];x=(x+((I>>>
7|I<<25)^(I>>>18|I<<14)^I>>>3)|0)+(t[m+9&15]+((N>>>17|N<<15)^(N>>>19|N<<13)^N>>>10)|0)|0,t[m]=x}u=((f+wo[p]|0)+x|0)+(c^i&
(a^c))|0,u=u+((i>>>6|i<<26)^(i>>>11|i<<21)^(i>>>25|i<<7))|0,h=((n>>>2|n<<30)^(n>>>13|n<<19)^(n>>>22|n<<10))+(n&r^o&(n^r))|
0,f=c,c=a,a=i,i=s+u|0,s=o,o=r,r=n,n=u+h|0;let E=p+1&15,g=t[E];if(p>=16){let I=t[E+1&15],N=t[E+14&15];g=(g+((I>>>7|I<<25)^
(I>>>18|I<<14)^I>>>3)|0)+(t[E+9&15]+((N>>>17|N<<15)^(N>>>19|N<<13)^N>>>10)|0)|0,t[E]=g}u=((f+wo[p+1]|0)+g|0)+(c^i&(a^c))|
0,u=u+((i>>>6|i<<26)^(i>>>11|i<<21)^(i>>>25|i<<7))|0,h=((n>>>2|n<<30)^(n>>>13|n<<19)^(n>>>22|n<<10))+(n&r^o&(n^r))|0,f=c,
c=a,a=i,i=s+u|0,s=o,o=r,r=n,n=u+h|0}e[0]=n+e[0]|0,e[1]=r+e[1]|0,e[2]=o+e[2]|0,e[3]=s+e[3]|0,e[4]=i+e[4]|0,e[5]=a+e[5]|0,
e[6]=c+e[6]|0,e[7]=f+e[7]|0}function _i(e,t,n,r,o,s){s.set(n);for(let a=0;;a+=64){let c=Math.min(64,Math.max(0,t-a)),f=0;
for(;f+4<=c;f+=4){let m=a+f;o[f>>>2]=e[m]<<24|e[m+1]<<16|e[m+2]<<8|e[m+3]}for(let m=f>>>2;m<16;m++)o[m]=0;let u=0,h=24;for(;f<
c;f++,h-=8)u|=e[a+f]<<h;t>=a&&c<64&&(o[f>>>2]=u|128<<h);let p=t-a<56;if(p&&(o[15]=t*8),Ao(s,o),p)break}let i=new Uint8Array(
r);for(let a=0;a<r;a+=4)Eo(i,a,s[a>>>2]);return i}function Pi(e,t,n,r){let o=!Hn,s=o?ze:new Int32Array(16),i=o?vi:new Int32Array(
8);o&&(Hn=!0);try{return _i(e,t,n,r,s,i)}finally{for(let a=0;a<16;a++)s[a]=0;for(let a=0;a<8;a++)i[a]=0;o&&(Hn=!1)}}function Ni(e,t){
let n=e.outputLen;return Ge(e,119,(r,o)=>Pi(r,o,t,n))}function So(e,t,n){let r=e[0]|0,o=e[1]|0,s=e[2]|0,i=e[3]|0,a=e[4]|
0,c=e[5]|0,f=e[6]|0,u=e[7]|0,h=e[8]|0,p=e[9]|0,m=e[10]|0,x=e[11]|0,E=e[12]|0,g=e[13]|0,I=e[14]|0,N=e[15]|0;for(let y=0;y<
80;y++){let w=y&15;if(y>=16){let b=t[w+1&15],T=n[w+1&15],R=t[w+14&15],j=n[w+14&15],H=b>>>1^T<<31^b>>>8^T<<24^b>>>7,V=b<<
31^T>>>1^b<<24^T>>>8^b<<25^T>>>7,l=R>>>19^j<<13^R<<3^j>>>29^R>>>6,d=R<<13^j>>>19^R>>>29^j<<3^R<<26^j>>>6,S=n[w+9&15]+n[w]+
(V>>>0)+(d>>>0);t[w]=t[w+9&15]+t[w]+H+l+(S/2**32|0),n[w]=S}let A=h>>>14^p<<18^h>>>18^p<<14^h<<23^p>>>9,M=h<<18^p>>>14^h<<
14^p>>>18^h>>>9^p<<23,$=(N>>>0)+go[2*y+1]+n[w]+((g^p&(x^g))>>>0)+(M>>>0),C=I+go[2*y]+t[w]+(E^h&(m^E))+A,k=r>>>28^o<<4^r<<
30^o>>>2^r<<25^o>>>7,_=r<<4^o>>>28^r>>>2^o<<30^r>>>7^o<<25,L=r&s^a&(r^s),U=o&i^c&(o^i);I=E,N=g,E=m,g=x,m=h,x=p;let F=(u>>>
0)+$;h=f+C+(F/2**32|0)|0,p=F|0,f=a,u=c,a=s,c=i,s=r,i=o;let q=$+(_>>>0)+(U>>>0);r=C+k+L+(q/2**32|0)|0,o=q|0}let O=(e[1]>>>
0)+(o>>>0);e[0]+=r+(O/2**32|0),e[1]=O,O=(e[3]>>>0)+(i>>>0),e[2]+=s+(O/2**32|0),e[3]=O,O=(e[5]>>>0)+(c>>>0),e[4]+=a+(O/2**
32|0),e[5]=O,O=(e[7]>>>0)+(u>>>0),e[6]+=f+(O/2**32|0),e[7]=O,O=(e[9]>>>0)+(p>>>0),e[8]+=h+(O/2**32|0),e[9]=O,O=(e[11]>>>
0)+(x>>>0),e[10]+=m+(O/2**32|0),e[11]=O,O=(e[13]>>>0)+(g>>>0),e[12]+=E+(O/2**32|0),e[13]=O,O=(e[15]>>>0)+(N>>>0),e[14]+=
I+(O/2**32|0),e[15]=O}function xo(e,t,n){if(n+4<=t)return e[n]<<24|e[n+1]<<16|e[n+2]<<8|e[n+3];let r=0;for(let o=0;o<4&&
n+o<=t;o++)r|=(n+o<t?e[n+o]:128)<<24-8*o;return r}function $i(e,t,n,r,o,s,i){o.set(n);let a=t<112?128:256;for(let f=0;f<
a;f+=128){for(let u=0;u<16;u++)s[u]=xo(e,t,f+u*8),i[u]=xo(e,t,f+u*8+4);f+128===a&&(i[15]=t*8),So(o,s,i)}let c=new Uint8Array(
r);for(let f=0;f<r;f+=4)Eo(c,f,o[f>>>2]);return c}function Li(e,t,n,r){let o=!Wn,s=o?ki:new Int32Array(16),i=o?Ye:new Uint32Array(
16),a=o?Ze:new Uint32Array(16);o&&(Wn=!0);try{return $i(e,t,n,r,s,i,a)}finally{Nt(s,i,a),o&&(Wn=!1)}}function Mi(e,t){let n=e.
outputLen;return Ge(e,239,(r,o)=>Li(r,o,t,n))}var wo,ze,Hn,vi,Gn,Vn,go,Ye,Ze,ki,Wn,zn,Yn,To,Zn,Xn=D(()=>{mo();Jt();wo=Cn(
new Int32Array(64),Math.cbrt,-366505483),ze=new Int32Array(new ArrayBuffer(64)),Hn=!1;vi=new Int32Array(8);Gn=class extends be{S;constructor(t,n){
super(64,t,8,!1);let r=new Int32Array(8);r.set(n),this.S=r}get(){return this.S}_cloneInto(t){return(t||=new this.constructor).
S.set(this.S),this._cloneIntoMeta(t)}process(t,n){for(let r=0;r<16;r++,n+=4)ze[r]=t.getInt32(n,!1);Ao(this.S,ze)}roundClean(){
for(let t=0;t<16;t++)ze[t]=0}destroy(){this.destroyed=!0,this.buffer.fill(0);for(let t=0;t<8;t++)this.S[t]=0}},Vn=class extends Gn{constructor(){
super(32,Un)}},go=(()=>{let e=new Uint32Array(160),t=BigInt,n=t(2),r=t(3),o=t(2**32);for(let s=2,i=0;i<160;s++){let a=2;
for(;s%a;)a++;if(a<s)continue;let c=t(s)<<t(192),f=t(Math.ceil(Math.cbrt(s)*2**40))<<t(24),u;do u=f,f=(n*u+c/(u*u))/r;while(f<
u);e[i++]=Number(u/o),e[i++]=Number(u%o)}return e})(),Ye=new Uint32Array(16),Ze=new Uint32Array(16),ki=new Int32Array(16),
Wn=!1;zn=class extends be{S;constructor(t,n){super(128,t,16,!1),this.S=new Int32Array(n)}get(){return this.S}_cloneInto(t){
return(t||=new this.constructor).S.set(this.S),this._cloneIntoMeta(t)}process(t,n){for(let r=0;r<16;r++,n+=8)Ye[r]=t.getUint32(
n),Ze[r]=t.getUint32(n+4);So(this.S,Ye,Ze)}roundClean(){Nt(Ye,Ze)}destroy(){this.destroyed=!0,Nt(this.buffer,this.S)}},Yn=
class extends zn{constructor(){super(64,Fn)}},To=Ni(ye(()=>new Vn,Mn(1)),Un),Zn=Mi(ye(()=>new Yn,Mn(3)),Fn)});async function Bo(e){return(e.length>=Ci&&"subtle"in crypto?new Uint8Array(await crypto.subtle.digest("SHA-256",e)):To(e)).
toHex()}function Xe(...e){return yo(St(e),{dkLen:32})}var Ci,Ke=D(()=>{"use strict";bo();Xn();Tt();Ci=4096});function te(e){let t=e.getKeyScheme();if(t!=="ED25519")throw new TypeError(`The ledger accepts only Ed25519 keys, not ${t}\
.`);return Re(Xe(Uint8Array.of(kt),e.getPublicKey().toRawBytes()))}var kt,Oo,ee=D(()=>{"use strict";Ke();pt();kt=0,Oo=1});async function*er(e,t,n,r){let o=e.retries(r),s=n.start;for(;s<n.end;)try{for await(let i of zi(e,t,{start:s,end:n.end},
r))s+=i.length,o.reached(s),yield i;return}catch(i){if(i instanceof B&&i.status===416)return;await o.pauseAfter(i)}}async function*zi(e,t,n,r){
let o=Number.isFinite(n.end)?n.end-1:"",s=n.start===0&&o===""?{}:{Range:`bytes=${n.start}-${o}`},i=await e.send(`v1/blob\
s/${t}`,{headers:s,signal:r}),a=Yi(i,n);for await(let c of i.parts()){let f=c.subarray(Math.max(n.start-a,0),n.end-a);if(a+=
c.length,f.length>0&&(yield f),a>n.end)return}}function Yi(e,t){if(e.status!==206)return 0;if(e.headers.get("Content-Ran\
ge")?.startsWith(`bytes ${t.start}-`))return t.start;throw e.discard(),new B("VerificationFailed",`The gateway was asked\
 for the bytes from ${t.start}, but sent another range.`)}var jo=D(()=>{"use strict";Q()});async function vo(e,t,n,r){return n.length<=Qr(await e.getShards(r))&&await e.computeBlobId(n,r)===t}function _o(e){return new B(
"VerificationFailed",`The gateway sent bytes that do not match blob ${e}.`)}var Po=D(()=>{"use strict";Q();Jr()});var Zi,Ot,nn=D(()=>{"use strict";Et();Q();pt();Zi=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0}),Ot=class e{#e;#t;#n=0;constructor(t){
this.#e=t,this.#t=new DataView(t.buffer,t.byteOffset,t.length)}static whole(t,n){let r=new e(t),o=n(r);return v(r.#n===t.
length,"it has bytes after its end"),o}withBytes(t){let n=this.#n;return[t(),this.#e.subarray(n,this.#n)]}fixed(t){return this.#e.
subarray(this.#r(t),this.#n)}u8(){return ut(this.#e,this.#r(1))}u16(){return this.#t.getUint16(this.#r(2),!0)}u32(){return this.#t.
getUint32(this.#r(4),!0)}u64(){return this.#t.getBigUint64(this.#r(8),!0)}u53(){let t=Number(this.u64());return v(Number.
isSafeInteger(t),"a number is 2^53 or more"),t}uleb(){let t=0;for(let n=1;n<2**32;n*=128){let r=this.u8();if(t+=(r&127)*
n,!(r>=128)){if(v(r>0||n===1,"a length is not in its shortest form"),t<2**32)return t;break}}throw new ht("a length has \
more than 32 bits")}bool(){let t=this.u8();return v(t<=1,"a flag is neither 0 nor 1"),t===1}bytes(){return this.fixed(this.
uleb())}string(){let t=this.bytes();try{return Zi.decode(t)}catch(n){throw new ht("a string is not UTF-8",{cause:n})}}hash(){
return this.fixed(32).toHex()}blobId(){return fe(this.fixed(32))}objectId(){return Re(this.fixed(32))}option(t){return this.
bool()?t():void 0}vector(t){let n=[];for(let r=this.uleb();r>0;r--)n.push(t());return n}#r(t){return v(t<=this.#e.length-
this.#n,"it ends too early"),this.#n+=t,this.#n-t}}});function No(e){if(!e.isWellFormed())return"it is not well-formed Unicode";if(/[^ -~\u0080-\uffff]/.test(e))return"it has\
 a control character";if(e.length>nr/3&&Ht(e).length>nr)return`it has more than ${nr} bytes`;if(/(^|\/)\.{0,2}(\/|$)/.test(
e))return"a name in it is empty, '.' or '..'"}function Rt(e,t){let n=0;for(;n<e.length&&e[n]===t[n];)n++;return(e.codePointAt(
n)??-1)-(t.codePointAt(n)??-1)}function ko(e){return/^(?! )[ -~]{0,254}[!-~]$/.test(e)}var nr,we=D(()=>{"use strict";Tt();
nr=1024});function on(e){let t=e.string(),n=No(t);return v(n===void 0,`a path is not allowed, because ${n}`),t}function sn(e,t){let n=t[e.
uleb()],r=e.u32(),o=e.u32();return v(n!==void 0,"a place names a blob that is not listed"),v(o>0&&o<=rr,"a place is empt\
y or longer than 4 MiB"),v(r+o<=n.size,"a place ends outside its blob"),{blobId:n.blobId,offset:r,length:o}}var rr,rn,or=D(
()=>{"use strict";Q();we();rr=4<<20,rn=4096});function $o(e,t,n){let{blobs:r,files:o}=Ot.whole(e,i=>{let a=i.vector(()=>Ji(t,i.blobId())),c=i.uleb();return v(c>0&&c<=
rn,`a page has ${c} files`),{blobs:a,files:Array.from({length:c},()=>ta(i,a))}});v(qt(r,(i,a)=>ue(i.blobId,a.blobId)),"t\
he blobs of a page are out of order"),v(Qi(o).length===r.length,"a page lists a blob that it does not use"),v(qt(o,(i,a)=>Rt(
i.path,a.path)),"the files of a page are out of order"),v(ut(o,0).path===ut(t.pages,n).firstPath,"a page does not start \
with its first path");let s=t.pages[n+1];return v(!s||Rt(ut(o,o.length-1).path,s.firstPath)<0,"a page reaches into the n\
ext"),o}function Qi(e){return[...new Set(e.flatMap(t=>t.chunks.map(n=>n.blobId)))].sort(ue)}function Ji(e,t){let n=e.blobs.
get(t);return v(n!==void 0,"a page uses a blob that the root does not list"),n}function ta(e,t){let n=on(e),r=e.string(),
o=e.u53(),s=e.hash(),i=e.vector(()=>sn(e,t)),a=i.map(c=>({...c,sha256:i.length>1?e.hash():s}));return v(ko(r),"a content\
 type is not 1 to 255 printable ASCII characters without a space at either end"),v(o===Dt(a,c=>c.length),"the size of a \
file is not that of its chunks"),v(o>0||s===Ki,"an empty file has the hash of other bytes"),{path:n,contentType:r,size:o,
sha256:s,chunks:a}}var Ki,Lo=D(()=>{"use strict";Et();nn();pt();Q();or();we();Ki="e3b0c44298fc1c149afbf4c8996fb92427ae41\
e4649b934ca495991b7852b855"});function Mo(e){return v(String.fromCharCode(...e.subarray(0,sr.length))===sr,"the blob is not the root of a collection"),
v(e.length<=an,"its root is larger than 16 MiB"),Ot.whole(e.subarray(sr.length),t=>{let n=t.u8(),r=`it has version ${n},\
 and this client reads version ${ir}`;if(n>ir)throw new Mt(r);v(n===ir,r);let o=t.u53(),s=t.u53(),i=t.vector(()=>ea(t)),
a=t.vector(()=>na(t,i));return v(qt(i,(c,f)=>ue(c.blobId,f.blobId)),"the blobs of its root are out of order"),v(qt(a,(c,f)=>Rt(
c.firstPath,f.firstPath)),"its pages are out of order"),v(o>=a.length&&o<=a.length*rn,"its pages cannot hold its number \
of files"),{fileCount:o,size:s,blobs:new Map(i.map(c=>[c.blobId,c])),pages:a}})}function ar({pages:e},t){let[n,r]=[0,e.length];
for(;n<r;){let o=n+r>>>1;Rt(e[o]?.firstPath??"",t)<=0?n=o+1:r=o}return n-1}function ea(e){let t={blobId:e.blobId(),size:e.
u32()};return v(t.size>0,"it lists an empty blob"),t}function na(e,t){let n=on(e);if(e.bool())return{firstPath:n,content:{
...sn(e,t),sha256:e.hash()}};let o=e.bytes();return v(o.length>0&&o.length<=rr,"a page is empty or larger than 4 MiB"),{
firstPath:n,content:o}}var an,sr,ir,Co=D(()=>{"use strict";Et();nn();pt();Q();or();we();an=16<<20,sr="WCOL",ir=1});var ra,re,cr=D(()=>{"use strict";Et();jo();Po();Tt();Ke();pt();Q();Rn();Lo();we();Co();ra=16,re=class e{collectionId;root;#e;#t=new Map;constructor(t,n,r){
this.#e=t,this.collectionId=n,this.root=r}static async open(t,n,r,o){let s=[];for await(let c of er(t.gateway,qr(n),{start:0,
end:an+1},o))s.push(c);let i=St(s);if(!r&&i.length<=an&&!await vo(t,n,i,o))throw await t.findCompactBlob(n,o)?new B("Inv\
alidCollection",`Blob ${n} is compact or balanced, so it is not the root of a collection.`):_o(n);let a=_t("InvalidColle\
ction",`Collection ${n}`,()=>Mo(i));return new e(t.gateway,n,a)}async findFile(t,n){let r=ar(this.root,t);return r<0?void 0:
(await this.#n(r,n)).find(o=>o.path===t)}async*listFiles(t,n){let{pages:r,fileCount:o,size:s}=this.root,i={files:o,bytes:s};
for(let a=Math.max(ar(this.root,t),0);a<r.length;a++){let{firstPath:c}=ut(r,a);if(Rt(c,t)>0&&!c.startsWith(t))return;let f=await this.#n(
a,n);i.files-=f.length,i.bytes-=Dt(f,u=>u.size),this.check(()=>v(i.files>=0&&i.bytes>=0,"its pages have more files or by\
tes than its root says")),yield*f.filter(u=>u.path.startsWith(t))}this.check(()=>v(t!==""||i.files+i.bytes===0,"its page\
s have fewer files or bytes than its root says"))}async readChunk({blobId:t,offset:n,length:r,sha256:o},s){let i=await ve(
er(this.#e,t,{start:n,end:n+r},s));if(i.length===r&&await Bo(i)===o)return i;let a=`Bytes ${n} to ${n+r} of blob ${t}`;throw new B(
"VerificationFailed",`${a} do not have the SHA-256 that collection ${this.collectionId} lists.`)}check(t){return _t("Inv\
alidCollection",`Collection ${this.collectionId}`,t)}async#n(t,n){n?.throwIfAborted();let r=this.#t.get(t)??await this.#r(
t,n);return this.#t.delete(t),this.#t.set(t,r),this.#t.size>ra&&this.#t.delete(ut([...this.#t.keys()],0)),r}async#r(t,n){
let{content:r}=ut(this.root.pages,t),o=r instanceof Uint8Array?r:await this.readChunk(r,n);return this.check(()=>$o(o,this.
root,t))}}});function cn(e){return e.slice(0,dr).join(", ")+(e.length>dr?` and ${e.length-dr} more`:"")}var Uo,dr,oa,dn,Fo=D(()=>{"us\
e strict";Pt();Q();At();cr();Uo=451,dr=10,oa=P({blobs:nt(pe)}),dn=class{#e;#t;#n;#r=[];#s=[];#o=new Set;constructor(t,n,r){
this.#e=t,this.#t=n,this.#n=r}async plan(t){let{packs:n,manifest:r}=await this.#d(this.#t);this.#o=new Set(n);for(let s of n.
length>0?t:[]){let i=await this.#u(s);i?.packs.some(a=>this.#o.has(a))&&this.#r.push(i)}let o=new Set(this.#r.flatMap(s=>s.
packs));return r&&await this.#c(r,o),[...this.#o].filter(s=>!o.has(s))}async reportSurvivors(){let t=[...this.#o,this.#t],
r=(await Xt(this.#e.gateway,t,void 0,this.#n).catch(c=>{if(!(c instanceof B))throw c;return this.#e.warn(`The collection\
 is deleted, but what stays readable is unknown. ${c.message}`),[]})).filter(c=>c.endEpoch!==void 0).map(c=>c.blobId);if(r.
length===0)return;let o=this.#a(new Set(r)).map(c=>c.path),s=this.#r.map(c=>c.id),i=o.length===0?`the blobs ${cn(r)}`:cn(
o),a=s.length===0?"Other copies of the blobs exist.":`Packs are shared with ${cn(s)}.`;this.#e.warn(`Still readable, in \
whole or in part: ${i}. ${a}`)}#a(t){return this.#s.filter(n=>n.chunks.some(r=>t.has(r.blobId)))}async#d(t){try{let n=await re.
open(this.#e,t,this.#e.trusts({}),this.#n);return{id:t,packs:[...n.root.blobs.keys()],manifest:n}}catch(n){if(n instanceof
B&&n.status===Uo)return{id:t,packs:await this.#f(t)};throw n}}async#f(t){try{let{blobs:n}=await this.#e.gateway.get(`v1/\
blocked-collections/${t}`,{},oa,this.#n);return n.filter(r=>r!==t)}catch(n){if(!Ct(n,"Refused")&&!Ct(n,"NotFound"))throw n;
if(t!==this.#t&&n.status!==Uo){let o=`Nothing was deleted: collection ${t} may share blobs with it. It is blocked, and i\
ts packs are unknown.`;throw new B("Refused",`${o} Delete it first, or use another gateway.`)}let r=t===this.#t?"They st\
ay until they expire.":`It loses any that it shares with ${this.#t}.`;return this.#e.warn(`Collection ${t} is blocked, a\
nd its packs are unknown. ${r}`),[]}}async#u(t){try{return await this.#d(t)}catch(n){if(Ct(n,"InvalidCollection")&&!(n.cause instanceof
Mt))return;if(!Ct(n,"NotFound"))throw n;await this.#e.confirm(t,"missing",this.#n,r=>r.status!=="certified");return}}async#c(t,n){
try{for await(let o of t.listFiles("",this.#n))this.#s.push(o);let r=[];for(let o of this.#a(n))await this.#i(o)||r.push(
o.path);if(r.length===0)return;this.#e.warn(`Shared packs still hold bytes of removed, renamed or changed files: ${cn(r)}\
.`)}catch(r){if(!(r instanceof B))throw r;this.#e.warn(`The report of files that stay readable may be incomplete. ${r.message}`)}}async#i(t){
for(let{manifest:n}of this.#r)if(!n||(await n.findFile(t.path,this.#n))?.sha256===t.sha256)return!0;return!1}}});function un(e,t){let n=new Uint8Array(32);crypto.getRandomValues(n.subarray(0,16));let r=e.maxFee??t??0n;return t===void 0||
r<fn?{...e,salt:n}:{...e,maxFee:r-new DataView(n.buffer).getBigUint64(0)%(r/100n)}}var fn,ur=D(()=>{"use strict";fn=1000000n});var Wo={};Gs(Wo,{formatDigest:()=>qo,signAndSend:()=>ha});async function ha(e,t,n,r,o){let{gateway:s,options:i}=e,a=te(t);
for(let c=1;;c++){let[{networkId:f,calendar:u},{fees:h}]=await Promise.all([e.getState(o),Yt(s,o)]),p=await Zt(s,a,r,o);
if(!p?.balance){let E="On a development network, `walrus get-wal` supplies some.";throw new B("Refused",`Account ${a} ha\
s no WAL. ${E}`,{reason:"EInsufficientBalance"})}pa(p.balance,n.staked,Me(h));let m={networkId:f,sender:a,nonce:p.nonce,
expiryEpoch:u.epoch+1,maxFee:i.maxFee},x=await n.sign(un(m,h?.defaultMaxFee),t);try{return{digest:x.digest,...await ma(e,
x,m,o)}}catch(E){if(!(E instanceof B&&E.reason==="EWrongNonce"&&!E.mayHavePaid)||c>=da)throw E}await ke(Math.random()*Math.
min(20<<c,500),o)}}function pa(e,t,n){if(t===0n||t+n<=e)return;let r=`The account has ${e} FROST, and must keep ${n} FRO\
ST to be able to withdraw its stakes.`;throw new B("Refused",r,{reason:"EInsufficientBalance"})}async function ma({gateway:e,
options:t},{bytes:n,digest:r},o,s){let i=!1;try{return await e.retries(s).run(async()=>{s?.throwIfAborted();try{let c=await(await e.
send("v1/ledger/transactions",{method:"POST",headers:ua,body:n,signal:s})).bytes(fa);return _t("VerificationFailed","The\
 gateway's response",()=>ba(c,r))}catch(a){throw i||=!Ho(a),a}})}catch(a){throw i?ya(qo(r),o,a):(a instanceof B&&(a.mayHavePaid=
a.reason==="EWrongNonce"?!t.trustGateway:t.trustedGenesis!==void 0),a)}}function qo(e){let t="";for(let n=BigInt(`0x${e.
toHex()}`);n>0n;n/=58n)t=la.charAt(Number(n%58n))+t;return"1".repeat([...e,1].findIndex(n=>n!==0))+t}function Ho(e){if(!(e instanceof
B)||!e.reason||e.reason==="EExpiredTransaction")return!1;let t=e.status??0;return e.reason==="LEDGER_JOURNAL_FULL"||t>=400&&
t<500&&t!==408}function ya(e,{nonce:t,expiryEpoch:n},r){let o=r instanceof B?r:void 0,i=Ho(r)||o?.reason==="EExpiredTran\
saction"||!(r instanceof Error)?"":`${r.message.replace(/\.$/,"")}. `,a=`The outcome of transaction ${e} is unknown. ${i}\
It may have taken effect, or may still do so. An unchanged balance, or "not found" at /ledger/transactions/${e} in the d\
ashboard, proves nothing until the account's nonce is above ${t} or epoch ${n} has ended.`,c=new B(o?.code??"Unavailable",
a,{cause:r,reason:"OUTCOME_UNKNOWN"});return c.mayHavePaid=!0,c}function ba(e,t){let n=new Ot(e);return v(n.hash()===t.toHex(),
"it is about another transaction"),{height:n.u53(),reason:n.option(()=>n.string())}}var da,fa,ua,la,Go=D(()=>{"use stric\
t";nn();Q();In();zt();ee();At();ur();da=16,fa=4<<20,ua={"Content-Type":"application/octet-stream",Accept:"application/oc\
tet-stream"},la="123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"});Q();Pt();Q();Rn();var Ks=16<<20,Qs=65536,Js=500,ti=P({error:P({message:tt,details:nt(P({reason:G(tt)}))})}),_e=class{status;headers;#e;#t;#n;constructor(t,n,r){
this.status=t.status,this.headers=t.headers,this.#e=t.body,this.#t=n,this.#n=r}async*parts(){let t=this.#e?.getReader(),
n=!1;try{for(;t;){let{done:r,value:o}=await this.#t.wait(()=>t.read(),this.#n);if(r)break;yield o}n=!0}finally{this.#t.end(
n)}}bytes(t){return ve(this.parts(),t)}async json(t){let n=new TextDecoder().decode(await this.bytes(Ks));return _t("Ver\
ificationFailed","The gateway's response",()=>le(n,t))}discard(){this.#t.end(!1)}async toError(){let{message:t,reason:n}=ei(
await this.#r()),r=Number(this.headers.get("Retry-After")),o=t.slice(0,Js).replace(/\p{Cc}+/gu," ").trim();return n==="N\
OT_FOUND"?new B("Refused",`The gateway lacks a route, and may need a newer release: ${o}`,{status:this.status,reason:n}):
new B(ni(this.status),`The gateway returned ${this.status}${o&&`: ${o}`}`,{status:this.status,reason:n,retryAfter:r>0?1e3*
r:void 0})}async#r(){let t=new TextDecoder,n="";for await(let r of this.parts())if(n+=t.decode(r,{stream:!0}),n.length>Qs)
break;return n}};function ei(e){try{let{error:t}=le(e,ti);return{message:t.message,reason:t.details[0]?.reason}}catch(t){
if(t instanceof ht)return{message:e};throw t}}function ni(e){return e===404?"NotFound":e===402?"PaymentRequired":[408,429,
500,502,503,504].includes(e)?"Unavailable":"Refused"}Q();var ri=2**31-1,Pe=class{#e=new AbortController;#t;#n;#r=()=>this.#e.abort();constructor(t,n){n?.throwIfAborted(),this.#t=
t,this.#n=n,n?.addEventListener("abort",this.#r)}get signal(){return this.#e.signal}async wait(t,n){let r=setTimeout(this.#r,
Math.min(n,ri));try{return this.#n?.throwIfAborted(),await t()}catch(o){let s=this.signal.aborted?`sent nothing for ${n}\
 ms`:`is unreachable or broke the connection: ${zr(o)}`;throw this.end(!1),this.#n?.throwIfAborted(),new B("Unavailable",
`The gateway at ${this.#t} ${s}.`,{cause:o})}finally{clearTimeout(r)}}end(t){this.#n?.removeEventListener("abort",this.#r),
t||this.#r()}};function zr(e){return e instanceof Error?(e.cause===void 0?"":zr(e.cause))||e.message:String(e)}In();var ii=4<<20,Wt=class{maxAttempts;url;#e;#t;#n;constructor(t,n){this.url=ai(t),this.maxAttempts=n.maxAttempts??4,this.#e=
n.retryDelay??1e3,this.#t=n.timeout??1e5,this.#n=(r,o)=>(n.fetch??fetch)(r,o),gt("maxAttempts",this.maxAttempts,1),gt("r\
etryDelay",this.#e,0),gt("timeout",this.#t,1)}retries(t){return new Ne(this.maxAttempts,this.#e,t)}async send(t,n){let r=new URL(
t,this.url);for(let[u,h]of Object.entries(n.query??{}))h!==void 0&&r.searchParams.set(u,String(h));let o=new Headers(n.headers),
s=new Pe(this.url.origin,n.signal),i={method:n.method??"GET",headers:o,body:n.body??null,signal:s.signal},a=Math.round(this.#t*
(1+(n.work??0)/ii)),c=await s.wait(()=>this.#n(r,i),a),f=new _e(c,s,this.#t);if(!c.ok)throw await f.toError();return f}get(t,n,r,o){
let s={query:n,headers:{Accept:"application/json"},signal:o};return this.retries(o).run(async()=>(await this.send(t,s)).
json(r))}};function ai(e){let t=URL.canParse(e)?new URL(e):void 0;if(t?.protocol!=="http:"&&t?.protocol!=="https:")throw new TypeError(
`Invalid gateway ${JSON.stringify(e)}: expected a URL that starts with http:// or https://.`);if(t.username||t.password)
throw new TypeError("A gateway's URL cannot have a user or password. Send them with the fetch option.");return t.pathname.
endsWith("/")||(t.pathname+="/"),t}function W(e,t,...n){let r=Object.assign(document.createElement(e),t);return r.append(...n),r}function Gt(e,t,n="button"){
return W("button",{type:"button",className:n,onclick:t},e)}var $e=class{#e=W("div",{});#t=W("p",{className:"wallet-notice",role:"status",tabIndex:-1});constructor(t){t.replaceChildren(
this.#e,this.#t)}showObstacle(t){this.#e.replaceChildren(W("p",{},t))}showClosed(t,n){let r=W("input",{type:"file",className:"\
sr"});r.onchange=()=>{let[i]=r.files??[];r.value="",i&&t(i)};let o=W("label",{className:"button filled"},"Open a key fil\
e",r),s=Gt("Create a key",({detail:i})=>i>1||n());this.#e.replaceChildren(W("p",{},"The key stays in this tab until you \
close or reload it. It is never sent anywhere."),W("div",{className:"buttons"},o,s))}showOpen(t,n){let r=W("button",{type:"\
button",className:"link",title:"Copy the address"},"Copy");r.dataset.copy=t,this.#e.replaceChildren(W("p",{},"Address: ",
W("span",{className:"id"},t),r),W("div",{className:"buttons"},Gt("Close the wallet",n)))}say(t){this.#t.textContent=t}catchFocus(){
document.activeElement===document.body&&this.#t.focus()}};pt();zt();At();eo();Tt();Ke();ee();var Bt=64,dt=class{#e=new Kt;#t=0;#n=0;#r=0;#s=0n;get staked(){return this.#s}reserveSpace(t,n){return this.#o(
10).u64(t).u32(n),this.#n++}registerBlob(t,n,r,o,s){return this.#o(20,t).blobId(n).fixed(r).u64(o).u8(Oo).bool(s),this.#n++}extendBlob(t,n){
this.#o(22,t).u32(n),this.#r++}deleteBlob(t){this.#o(24,t)}burnBlob(t){this.#o(25,t)}setAttribute(t,n,r){this.#o(29,t).string(
n).string(r)}shareBlob(t){return this.#o(32,t),this.#n++}fundSharedBlob(t,n){this.#o(33,t).u64(n)}stake(t,n){return this.#o(
90,t).u64(n),this.#s+=n,this.#n++}requestWithdrawal(t){this.#o(91,t)}withdrawStake(t){this.#o(92,t)}voteWithStake(t,n,r){
this.#o(119,t).objectId(n).bool(r)}toBytes({networkId:t,sender:n,nonce:r,expiryEpoch:o,maxFee:s,salt:i}){let a=s!==void 0&&
this.#r===this.#t,c=i!==void 0&&this.#t<Bt&&!a,f=new Kt().u8(s===void 0?1:2);return f.objectId(t).objectId(n).u64(r).u32(
o),f.uleb(this.#t+Number(c)).fixed(this.#e.toBytes()),c&&f.uleb(115).fixed(i),(s===void 0?f:f.u64(s)).toBytes()}async sign(t,n){
let r=this.toBytes(t),o=Xe(Ht("walrus-cloud/tx/1"),r),s=await n.sign(o);if(s.length!==64)throw new TypeError(`The signer\
 returned ${s.length} bytes, but an Ed25519 signature has 64.`);let i=new Kt().fixed(r).u8(kt).fixed(s).fixed(n.getPublicKey().
toRawBytes()).toBytes();return{digest:o,bytes:i}}#o(t,n){this.#t++;let r=this.#e.uleb(t);return n===void 0?r:typeof n=="\
string"?r.u8(0).objectId(n):r.u8(1).u16(n)}};zt();var Ui=10000000n;function Ro(e){let[,t,n=""]=/^(\d{1,10})(?:\.(\d{1,9}))?$/.exec(e.trim())??[];return t===void 0?void 0:
BigInt(t+n.padEnd(9,"0"))}function ne(e){let t=(e%Vt).toString().padStart(9,"0").replace(/0+$/,"");return`${e/Vt}${t&&`.${t}`}`}
function yt(e){return e<Ui?`${e.toLocaleString("en-US")} FROST`:`${ne(e)} WAL`}Pt();var Fi=P({activation:G(et),leaves:G(et),payout:G(J)}),Di=P({reason:G(tt),cost:P({storage:J,write:J,other:J}),events:nt(
P({fields:Fi}))});async function Qe(e,t,n){let r={"Content-Type":"application/octet-stream",Accept:"application/json"};return(await e.
send(`v1/ledger/${t}`,{method:"POST",headers:r,body:n})).json(Di)}function Je({events:e},t){return e.map(n=>n.fields[t]).
find(n=>n!==void 0)}var Kn="application/vnd.walrus.collection",Qn="application/vnd.walrus.collection-part";function Jn(e){return e.contentType===
Kn||e.contentType===Qn}function qi(e){return e.toSorted((t,n)=>n.endEpoch-t.endEpoch)[0]}function tn(e,t){return qi((e.owned??
[]).filter(n=>Jn(n)&&!(t&&n.deletable)))}function tr(e,{permanent:t,hasAccount:n}){let r=n||t?void 0:e.endEpoch,o=[tn(e,
t)?.endEpoch,e.permanentEndEpoch,e.kept?.fundedUntilEpoch,r];return Math.max(...o.map(s=>s??0))}Q();At();pt();var Hi="walrus-site",Wi="walrus-site-previous";var Gi="walrus-site-name";function Vi(e){return/^(?!-)[a-z0-9-]{0,62}[a-z0-9]$/.test(e)}function en(e){let t=(r,o)=>o(e.
get(r)??"")?e.get(r):void 0,n=t(Hi,Ut);if(n!==void 0)return{collectionId:n,previousCollectionId:t(Wi,Ut),name:t(Gi,Vi)}}async function Io(e,t,n,r){let o=new Set;for await(let{id:s,attributes:i}of Pn(e.gateway,"sites",t,r)){let a=en(i);if(a?.
collectionId===n)throw new B("Refused",`The site ${a.name??s} shows collection ${n}. Move or delete the site first.`);a&&
o.add(a.collectionId)}for await(let s of Pn(e.gateway,"collections",t,r))o.add(s.blobId);return o.delete(n),o}Et();Fo();cr();At();pt();var fr;async function Do(e,t,n){fr??=sa(n);let r=new(await fr).BlobEncoder(t),o;try{[o]=r.compute_metadata(e)}catch(s){
let i="Publish large files as a collection, or set trustGateway.";throw new RangeError(`Cannot compute the blob id of ${e.
length} bytes (${String(s)}). ${i}`,{cause:s})}return r.free(),fe(Uint8Array.from(o))}async function sa(e){try{let t=await import("@mysten/walrus-wasm"),
n=async r=>t.default(r===void 0?void 0:{module_or_path:r});return await n(e).catch(r=>{let o=e===void 0&&ia();if(!o)throw r;
return n(o)}),t}catch(t){fr=void 0;let n="Serve @mysten/walrus-wasm/web/walrus_wasm_bg.wasm, and pass its address as was\
mUrl.";throw new Error(`Cannot load the WebAssembly that checks blob ids (${String(t)}). ${n}`,{cause:t})}}function ia(){
let e=/^(.*\/node_modules\/)\.vite\/deps\//.exec(import.meta.url)?.[1];return e&&`${e}@mysten/walrus-wasm/web/walrus_was\
m_bg.wasm`}pt();Q();Q();var aa=7*864e5,ca=864e13,ge=class{now;epoch;maxEpochs;#e;#t;constructor(t){this.now=t.now,this.epoch=t.epoch,this.maxEpochs=
t.maxEpochs,this.#e=t.nextStart,this.#t=t.epochDuration}startOf(t){return new Date(Math.min(this.#e+(t-this.epoch-1)*this.#t,
ca))}endFor(t){if(!(t instanceof Date)||Number.isNaN(t.getTime()))throw new TypeError(`Invalid time: ${String(t)} is not\
 a valid Date.`);if(t.getTime()<=this.now)throw new B("Refused",`${t.toISOString()} is not after the network's time, ${new Date(
this.now).toISOString()}.`);return this.epoch+1+Math.ceil(Math.max(t.getTime()-this.#e,0)/this.#t)}epochsOf(t){let n=Math.
min(1+Math.ceil(aa/this.#t),this.maxEpochs);return(this.endAfter(this.epoch,t)??this.epoch+n)-this.epoch}endAfter(t,{epochs:n,
expiresOn:r}){if(n!==void 0&&r!==void 0)throw new TypeError("Set only one of epochs and expiresOn.");return n===void 0?r===
void 0?void 0:this.#n(this.endFor(r)):(gt("epochs",n,1),this.#n(t+n))}#n(t){let n=this.epoch+this.maxEpochs;if(t<=n)return t;
let r=`This network sells at most ${this.maxEpochs} epochs ahead, until ${this.startOf(n).toISOString()}`;throw new B("R\
efused",`${r}, not ${t-this.epoch}. Use keep() for a longer time.`)}};At();Et();Q();ee();At();var Vo=new WeakMap,ln=class{address;#e;#t;#n=0;constructor(t,n){this.address=te(n),this.#e=t,this.#t=n}get height(){return this.#n}async getBalance(t){
return(await Zt(this.#e.gateway,this.address,this.#n,t))?.balance??0n}submit(t,n){let o=(Vo.get(this.#t)??Promise.resolve()).
then(()=>this.#r(t,n));return Vo.set(this.#t,Promise.allSettled([o]).then(()=>{})),o}async submitEach(t,n,r,o){for(let[s,
i]of je(t,Math.floor((Bt-1)/n)).entries()){let a=new dt;for(let c of i)r(a,c);try{await this.submit(a,o)}catch(c){throw c instanceof
B&&(c.mayHavePaid||=s>0),c}}}async#r(t,n){let{signAndSend:r}=await Promise.resolve().then(()=>(Go(),Wo)),{digest:o,height:s,
reason:i}=await r(this.#e,this.#t,t,this.#n,n);if(this.#n=Math.max(this.#n,s),i===void 0)return o;let a=new B("Refused",
`The ledger aborted the transaction: ${i}.`,{reason:i});throw a.mayHavePaid=!0,a}};var hn=class{options;gateway;sender;#e;#t;constructor(t,n){if(n.trustGateway&&n.trustedGenesis!==void 0)throw new TypeError(
"Set only one of trustGateway and trustedGenesis.");gt("minHeight",n.minHeight??0,0),gt("maxProofAge",n.maxProofAge??0,0),
this.options={...n},this.gateway=new Wt(t,this.options),this.sender=n.account&&new ln(this,n.account)}get address(){return this.
sender?.address}get verifiedHeight(){return this.#e?.height??this.options.minHeight??0}requireSender(){if(!this.sender)throw new TypeError(
"This client has no account: set the option account.");return this.sender}warn(t){(this.options.onWarning??console.warn)(
t)}trusts(t){return t.trustGateway??this.options.trustGateway??!1}async getState(t){let n=await this.#n();if(n){let{networkId:h,
shards:p,epochDuration:m,maxEpochs:x}=n.genesis,{epoch:E,time:g}=await n.prove(Fr,t),I=g.getTime();return{networkId:h,shards:p,
calendar:new ge({now:I,epoch:E,nextStart:I,epochDuration:m,maxEpochs:x})}}let r=await Yt(this.gateway,t),{networkId:o,epoch:s,
nShards:i,epochDurationMs:a,maxEpochsAhead:c}=r,f=r.head.time||Date.now(),u=Math.max((r.epochStart??f)+a,f);return this.#t=
i,{networkId:o,shards:i,calendar:new ge({now:f,epoch:s,nextStart:u,epochDuration:a,maxEpochs:c})}}async getShards(t){return(await this.#n())?.
genesis.shards??this.#t??(await this.getState(t)).shards}async computeBlobId(t,n){return Do(t,await this.getShards(n),this.
options.wasmUrl)}async findCompactBlob(t,n){let{CompactBlob:r}=await import("./blobs/compact.ts");return r.find(this.gateway,
t,await this.getShards(n),n)}async prove(t,n){return(await this.#n())?.prove(t,n)}async confirm(t,n,r,o){let s=await this.
prove(t,r);if(s&&!o(s))throw new B("VerificationFailed",`The gateway reports blob ${t} as ${n}, but the ledger's proof d\
oes not show it.`)}async#n(){let t=this.options.trustedGenesis;if(t!==void 0&&!this.#e){let{LightClient:n}=await import("./proofs/light-client.ts");
this.#e??=new n(this.gateway,t,this.options)}return this.#e}};Q();var Y=class extends Error{},lr="This proposal is closed. Voting ends with the epoch in which a change was proposed.",
hr="A stake must be at least 1 WAL.",pr="This wallet does not have enough WAL.",wa=new Map([["EStakeBelowThreshold",hr],
["EInsufficientBalance",pr],["EPoolIsNotActive","This node no longer accepts stake."],["EObjectNotFound","This stake or \
file no longer exists."],["ENotOwner","This stake or file belongs to another account."],["ENotStaked","The withdrawal of\
 this stake has been requested already."],["EWithdrawDirectly","This stake needs no request. It can be withdrawn at once\
."],["ENotWithdrawing","This stake has become active, so its withdrawal must be requested first."],["EWithdrawEpochNotRe\
ached","This stake cannot be withdrawn yet."],["EDuplicateVote","These stakes have voted on this proposal already."],["E\
StakeNotActive","Only a stake that is active in this epoch can vote."],["EInvalidEpochsAhead","The network does not stor\
e files for that long. Try fewer epochs."],["EStorageExceeded","The network does not have enough free space."],["EResour\
ceBounds","This file has expired."],["ENotCertified","The nodes have not confirmed that they hold this file."],["EBlobNo\
tDeletable","This file was stored as permanent."],["EFeeTooLow","The fee has risen above the limit that you confirmed. T\
ry again."],["EWrongNonce","Another transaction of this wallet came first, so this one has no effect. Try again."],["EEx\
piredTransaction","The transaction is too old to be sent. Check below whether it took effect before you repeat it."],["E\
WrongNetwork","The transaction was signed for another network, so it has no effect here."]]);function oe(e,t){return t&&
e==="EObjectNotFound"?lr:wa.get(e)??`The ledger refuses this, for the reason ${e}.`}function mr(e){return e instanceof B&&
e.code==="Refused"&&/^E[A-Z][a-z]/.test(e.reason??"")?e.reason:void 0}function yr(e){let t=mr(e);return t!==void 0?oe(t,
!1):e instanceof B&&e.isTransient?"The gateway cannot be reached from this browser. Try again later.":e instanceof Error?
e.message:String(e)}function bt(e){return e.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,t=>`\\u${t.charCodeAt(0).toString(
16).padStart(4,"0")}`)}function zo(e){return/^[\w./:-]+$/.test(e)?e:`'${bt(e).replaceAll("'","'\\''")}'`}function se(e){
return`${e.slice(0,6)}\u2026${e.slice(-4)}`}var ga=3e4;function br({id:e,blobId:t,attributes:n}){let r=en(n);if(r)return{collectionId:r.collectionId,siteId:e,subject:`\
the site ${r.name??se(e)}`};let o=n.get("content-type");if(o===Qn)throw new Y("This is a part of a collection. Extend or\
 delete the whole collection.");return o===Kn?{collectionId:t,siteId:void 0,subject:`the collection ${se(t)}`}:void 0}async function Yo(e,{
collectionId:t,subject:n},r){let o=Xo(e,[]),{root:s}=await re.open(o,t,!0,void 0),i=await Xt(e.gateway,[...s.blobs.keys(),
t],e.owner,void 0),a={hasAccount:!0,permanent:tn(ut(i,i.length-1),!0)!==void 0},c=Gr(i.map(x=>tr(x,a))),f=c+r,u=i.filter(
x=>tr(x,a)<f),h=f-(await o.getState(void 0)).calendar.epoch,p=["collection","extend",t,"--epochs",String(h)],m=new dt;for(let x of u){
let E=tn(x,a.permanent);if(!E)throw new Y(`A part of ${n} has expired, or is not yours. Publish its files again.`);m.extendBlob(
E.objectId,f-E.endEpoch)}return Ko(u.length,p),{title:`Extend ${n} by ${Qo(r,"epoch")}?`,transaction:m,command:p,done:`Y\
ou have extended ${n} until epoch ${f} begins.`,describe:()=>`All its parts then last until epoch ${f} begins. Now the f\
irst one ends when epoch ${c} begins.`}}function Zo(e,t){let{siteId:n,subject:r}=t;return n===void 0?Ea(e,t):xa(n,r)}function xa(e,t){
let n=new dt;return n.burnBlob(e),{title:`Delete ${t} for good?`,transaction:n,command:["site","delete",e],done:`You hav\
e deleted ${t}.`,describe:()=>"This destroys the site's address: every link to it stops working, and no new site can get\
 it. This cannot be undone. Its files stay stored as a collection, and nothing is refunded."}}async function Ea(e,{collectionId:t,
subject:n}){let r=[],o=Xo(e,r),s=await Io(o,e.owner,t,void 0),i=await new dn(o,t,void 0).plan(s),c=(await Xt(e.gateway,[
...i,t],e.owner,void 0)).flatMap(({owned:h=[]})=>h).filter(h=>h.deletable&&Jn(h));if(c.length===0)throw new Y(`This wall\
et has no deletable copy of ${n}.`);let f=["collection","delete",t];Ko(c.length,f);let u=new dt;for(let h of c)u.deleteBlob(
h.objectId);return{title:`Delete ${n} for good?`,transaction:u,command:f,done:`You have deleted ${n}.`,describe:()=>`Thi\
s destroys your copy of all its files, in ${Qo(c.length,"blob")}, and no site can roll back to it. This cannot be undone\
, and nothing is refunded. Parts that your other collections need, and copies of others, stay readable.`+r.map(h=>` ${bt(
h)}`).join("")}}function Xo({gateway:e},t){return new hn(e.url,{trustGateway:!0,maxAttempts:2,timeout:ga,onWarning:n=>t.
push(n)})}function Ko(e,t){if(e>Bt)throw new Y(`It has too many parts for one transaction. Use the command: walrus ${t.join(
" ")}`)}function Qo(e,t){return`${e} ${t}${e===1?"":"s"}`}var Aa=new Map([["stake",Sa],["request",Ta],["withdraw",Ba],["vote",Oa],["extend",Ra],["delete",Ia]]);function Jo(e,t){let n=Aa.
get(e);if(!n)throw new TypeError(`The wallet has no action ${JSON.stringify(e)}.`);return n(t)}async function Sa({gateway:e,
fields:t}){let n=Ro(t.get("amount")??"");if(n===void 0)throw new Y("Enter an amount of WAL, such as 100 or 1.5.");if(n<Vt)
throw new Y(hr);let r=(await Le(e)).find(({id:c})=>c===t.get("node"));if(!r)throw new Y("Choose a node.");let o=new dt;o.
stake(r.id,n);let s=(await Kr(e,r.id)).map(c=>`Warning: ${bt(c)} `),i=/^[A-Za-z][\w.-]*$/.test(r.name),a=`${yt(n)} with ${i?
r.name:`\u201C${bt(r.name)}\u201D (${se(r.id)})`}`;return{title:`Stake ${a}?`,transaction:o,amount:n,command:["stake","-\
-node",i?r.name:r.id,"--amount",ne(n)],done:`You have staked ${a}.`,describe:c=>`${s.join("")}The stake with node ${se(r.
id)} earns and votes from epoch ${Je(c,"activation")}. Once it is active, a withdrawal takes up to two epochs.`}}async function ts({
gateway:e,owner:t,fields:n}){let r=(await jn(e,t,0)).find(({id:o})=>o===n.get("stake"));if(!r)throw new Y("This wallet n\
o longer has this stake.");return{...r,subject:`${yt(r.principal)} with ${bt(r.nodeName)}`}}async function Ta(e){let{id:t,
node:n,subject:r}=await ts(e),o=new dt;return o.requestWithdrawal(t),{title:`Request the withdrawal of ${r}?`,transaction:o,
command:["request-withdraw-stake",n,t],done:`You have requested the withdrawal of ${r}.`,describe:s=>`The stake stays wi\
th its node until epoch ${Je(s,"leaves")} begins. You can then withdraw it with its rewards. A request cannot be taken b\
ack.`}}async function Ba(e){let{id:t,subject:n}=await ts(e),r=new dt;return r.withdrawStake(t),{title:`Withdraw the stak\
e of ${n}?`,transaction:r,command:["withdraw-stake",t],done:`You have withdrawn the stake of ${n}.`,describe:o=>`The wal\
let receives ${yt(Je(o,"payout")??0n)}.`}}async function Oa({gateway:e,owner:t,fields:n}){let r=(await Xr(e,0)).find(({id:u})=>u===
n.get("proposal"));if(!r)throw new Y(lr);let o=(await jn(e,t,0)).filter(u=>Zr(u,r.id));if(o.length===0)throw new Y("This\
 wallet has no active stake that has not voted on this proposal.");let s=o.slice(0,Bt),i=n.get("side")==="for"?"for":"ag\
ainst",a=new dt;for(let u of s)a.voteWithStake(u.id,r.id,i==="for");let c=yt(s.reduce((u,h)=>u+h.principal,0n)),f=o.length>
s.length?` One transaction holds ${Bt} stakes, so vote again with the others.`:"";return{title:`Vote ${i} \u201C${bt(r.title)}\
\u201D?`,transaction:a,isVote:!0,command:["vote",r.id,`--${i}`],done:`You have voted ${i} with ${c}.${f}`,describe:()=>`${bt(
r.details)} Your ${c} count ${i} it, whatever their nodes vote. A vote is final.${f}`}}async function Ra(e){let{gateway:t,
fields:n}=e,r=n.get("epochs")?.trim()??"";if(!/^[1-9]\d{0,5}$/.test(r))throw new Y("Enter a whole number of epochs.");let o=Bn(
n.get("object")??""),s=await _n(t,o,void 0),i=br(s);if(i)return Yo(e,i,Number(r));let{blobId:a,storage:c}=s,f=new dt;f.extendBlob(
o,Number(r));let u=c.endEpoch+Number(r);return{title:`Extend this file by ${r} ${r==="1"?"epoch":"epochs"}?`,transaction:f,
command:["extend","--blob-obj-id",o,"--epochs-extended",r],done:`The file is now stored until epoch ${u} begins.`,describe:()=>`\
Blob ${a} then expires when epoch ${u} begins, instead of epoch ${c.endEpoch}.`}}async function Ia(e){let t=Bn(e.fields.
get("object")??""),n=await _n(e.gateway,t,void 0),r=br(n);if(r)return Zo(e,r);let o=new dt;return o.deleteBlob(t),{title:"\
Delete this file?",transaction:o,command:["delete","--object-ids",t],done:"You have deleted the file.",describe:()=>`Thi\
s destroys your copy of blob ${n.blobId}, which cannot be undone. Nothing is refunded. Copies that others have stored st\
ay readable.`}}var pn=class{closed;#e=W("h2",{id:"wallet-question"},"One moment");#t=W("div",{});#n=W("p",{role:"status"});#r=Gt("Cance\
l",()=>this.#o.close());#s=W("div",{className:"buttons"},this.#r);#o=W("dialog",{className:"wallet"},this.#e,this.#t,this.#n,
this.#s);constructor(){this.#o.setAttribute("aria-labelledby",this.#e.id),this.closed=new Promise(t=>this.#o.addEventListener(
"close",()=>t())).then(()=>this.#o.remove()),document.body.append(this.#o),this.#o.showModal(),this.#r.focus()}ask(t,{effect:n,
costs:r},o){let s=r.map(([c,f])=>W("div",{},W("dt",{},c),W("dd",{},f))),i=W("button",{type:"button",className:"link",title:"\
Copy the command"},"Copy");i.dataset.copy=o,this.#e.textContent=t,this.#t.replaceChildren(W("p",{id:"wallet-effect"},n),
W("dl",{className:"facts"},...s),W("p",{className:"quiet"},"The same with the command:",i),W("pre",{},o)),this.#o.setAttribute(
"aria-describedby","wallet-effect");let a=new Promise(c=>{let u=Gt("Confirm",({detail:h})=>{h>1||(u.disabled=!0,this.#r.
textContent="Close",this.#r.focus(),c(!0))},"button filled");this.#s.append(u)});return Promise.race([a,this.closed.then(
()=>!1)])}showProgress(t){this.#n.textContent=t}showOutcome({isDone:t,text:n}){this.#e.textContent=t===void 0?"Outcome u\
nknown":t?"Done":"Not done",this.#t.replaceChildren(),this.#o.removeAttribute("aria-describedby"),this.#n.textContent=n,
this.#r.textContent="Close",this.#s.querySelector(".filled")?.remove()}};Xn();Jt();Jt();function yn(e,t,n=()=>{}){if(!Array.isArray(e))throw new TypeError(`"${t}" expected array, got type=${typeof e}`);for(let r=0;r<
e.length;r++)n(e[r],`${t}[${r}]`);return e}var at=(e,t,n)=>it(e,t,n),ie=lt;function It(e,t="object"){if(e===null||typeof e!="object"||Array.isArray(e)||ArrayBuffer.isView(e)||Object.prototype.toString.
call(e)!=="[object Object]")throw new TypeError(t==="object"?"expected valid options object":`"${t}" expected object, go\
t type=${typeof e}`);return e}var es=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function z(e,t){let n=e;if(es(n,t))
return e[t];if(t in n){for(let r=Object.getPrototypeOf(n);r!==null;r=Object.getPrototypeOf(r))if(es(r,t)){if(r===Object.
prototype)return;throw new TypeError(`param "${String(t)}" is invalid: expected own property`)}}}function $t(e,t){if(typeof e!=
"function")throw new TypeError(`"${t}" is invalid: expected function, got ${typeof e}`);return e}var rs=He,wr=(...e)=>Ln(
...e),os=e=>We(e),xe=Ce,gr=e=>fo(e),mn=BigInt(0),ns=BigInt(1),ja=e=>e?`"${e}" `:"";function mt(e,t=""){if(typeof e!="boo\
lean")throw new TypeError(ja(t)+"expected boolean, got type="+typeof e);return e}function va(e){if(typeof e=="bigint"){if(!jt(
e))throw new RangeError("positive bigint expected, got "+e)}else ie(e);return e}function Ee(e,t=""){if(typeof e!="number"){
let n=t&&`"${t}" `;throw new TypeError(n+"expected number, got type="+typeof e)}if(!Number.isSafeInteger(e)){let n=t&&`"${t}\
" `;throw new RangeError(n+"expected safe integer, got "+e)}}function ss(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);return e===""?mn:BigInt("\
0x"+e)}function bn(e){return ss(He(e))}function ae(e){return ss(He(vt(it(e)).reverse()))}function xr(e,t){if(lt(t),t===0)
throw new Error("zero output length is invalid");e=va(e);let n=t*2,r=e.toString(16);if(r.length>n)throw new RangeError("\
number is too large");return We(r.padStart(n,"0"))}function is(e,t){return xr(e,t).reverse()}function vt(e){return Uint8Array.from(at(e))}function jt(e){return typeof e=="bigint"&&mn<=e}function Er(e,t,n){return jt(e)&&jt(t)&&jt(n)&&t<=e&&e<n}function Ar(e,t,n,r){
if(!Er(t,n,r))throw new RangeError("expected valid "+e+": "+n+" <= n < "+r+", got "+t)}function Sr(e){if(e<mn)throw new Error(
"expected non-negative bigint, got "+e);return e===mn?0:e.toString(2).length}var as=e=>(ie(e,"n"),(ns<<BigInt(e))-ns);function xt(e,t={},n={},r="object"){It(e,r),It(t,"fields"),It(n,"optFields");function o(i,a,c){let f=r==="object"?`param\
 "${String(i)}"`:`"${r}.${String(i)}"`,u;if(!c&&a==="function")u=e[i];else try{u=z(e,i)}catch{throw new TypeError(`${f} \
is invalid: expected own property`)}if(c&&u===void 0)return;let h=typeof u;if(h!==a||u===null)throw new TypeError(`${f} \
is invalid: expected ${a}, got ${h}`)}let s=(i,a)=>Object.entries(i).forEach(([c,f])=>o(c,f,a));s(t,!1),s(n,!0)}var st=BigInt(0),Z=BigInt(1),Lt=BigInt(2),fs=BigInt(3),Tr=BigInt(4),us=BigInt(5),_a=BigInt(7),ls=BigInt(8),Pa=BigInt(9),
Na=BigInt(15),hs=BigInt(16),ka=BigInt("0x10000000000000000");function rt(e,t){if(t<=st)throw new Error("mod: expected po\
sitive modulus, got "+t);let n=e%t;return n>=st?n:t+n}function $a(e,t,n){if(n<=Z)throw new Error("pow: expected modulus \
> 1, got "+n);if(typeof t!="bigint")throw new TypeError("invalid exponent: expected bigint, got "+typeof t);if(t<st)throw new Error(
"invalid exponent, negatives unsupported");if(t===st)return Z;if(t===Z)return e;let r=e%n;if(r<st&&(r+=n),t<ka){let a=Z;
for(;t>st;)t&Z&&(a=a*r%n),r=r*r%n,t>>=Z;return a}let o=[];for(;t>st;)o.push(Number(t&Na)),t>>=Tr;let s=new Array(16);s[0]=
Z,s[1]=r;for(let a=2;a<16;a++)s[a]=s[a-1]*r%n;let i=s[o[o.length-1]];for(let a=o.length-2;a>=0;a--){i=i*i%n,i=i*i%n,i=i*
i%n,i=i*i%n;let c=o[a];c!==0&&(i=i*s[c]%n)}return i}function wt(e,t,n){if(n<=Z)throw new Error("pow2: expected modulus >\
 1, got "+n);if(t<st)throw new Error("pow2: expected non-negative exponent, got "+t);let r=e;for(;t-- >st;)r*=r,r%=n;return r}
function cs(e,t){if(e===st)throw new Error("invert: expected non-zero number");if(t<=Z)throw new Error("invert: expected\
 modulus > 1, got "+t);let n=rt(e,t),r=t,o=st,s=Z;for(;n!==st;){let a=r/n,c=r-n*a,f=o-s*a;r=n,n=c,o=s,s=f}if(r!==Z)throw new Error(
"invert: does not exist");return rt(o,t)}function Br(e,t,n){let r=e;if(!r.eql(r.sqr(t),n))throw new Error("Cannot find square root")}function Or(e,t){if((e&Z)===
st)throw new Error(t+": expected odd modulus, got "+e)}function ps(e,t){let n=e,r=(n.ORDER+Z)/Tr,o=n.pow(t,r);return Br(
n,o,t),o}function La(e,t){let n=e,r=(n.ORDER-us)/ls,o=n.mul(t,Lt),s=n.pow(o,r),i=n.mul(t,s),a=n.mul(n.mul(i,Lt),s),c=n.mul(
i,n.sub(a,n.ONE));return Br(n,c,t),c}function Ma(e){let t=xn(e),n=ms(e),r=n(t,t.neg(t.ONE)),o=n(t,r),s=n(t,t.neg(r)),i=(e+
_a)/hs;return((a,c)=>{let f=a,u=f.pow(c,i),h=f.mul(u,r),p=f.mul(u,o),m=f.mul(u,s),x=f.eql(f.sqr(h),c),E=f.eql(f.sqr(p),c);
u=f.cmov(u,h,x),h=f.cmov(m,p,E);let g=f.eql(f.sqr(h),c),I=f.cmov(u,h,g);return Br(f,I,c),I})}function ms(e){if(e<fs)throw new Error(
"sqrt is not defined for small field");Or(e,"tonelliShanks");let t=e-Z,n=0;for(;t%Lt===st;)t/=Lt,n++;let r=Lt,o=xn(e);for(;Ae(
o,r)===1;)if(r++>1e3)throw new Error("Cannot find square root: probably non-prime P");if(n===1)return ps;let s=o.pow(r,t),
i=(t+Z)/Lt;return function(c,f){let u=c;if(u.is0(f))return f;if(Ae(u,f)!==1)throw new Error("Cannot find square root");let h=n,
p=u.mul(u.ONE,s),m=u.pow(f,t),x=u.pow(f,i);for(;!u.eql(m,u.ONE);){if(u.is0(m))throw new Error("Cannot find square root: \
probably non-prime P");let E=1,g=u.sqr(m);for(;!u.eql(g,u.ONE);)if(E++,g=u.sqr(g),E===h)throw new Error("Cannot find squ\
are root");let I=Z<<BigInt(h-E-1),N=u.pow(p,I);h=E,p=u.sqr(N),m=u.mul(m,p),x=u.mul(x,N)}return x}}function Ca(e){return Or(
e,"Fp.sqrt"),e%Tr===fs?ps:e%ls===us?La:e%hs===Pa?Ma(e):ms(e)}var ys=(e,t)=>(rt(e,t)&Z)===Z,Ua=["create","isValid","is0",
"neg","inv","sqrt","sqr","eql","add","sub","mul","pow","div","addN","subN","mulN","sqrN"];function ce(e){if(It(e,"field"),
typeof e.ORDER!="bigint")throw new TypeError('param "ORDER" is invalid: expected bigint, got '+typeof e.ORDER);Ee(e.BYTES,
"BYTES"),Ee(e.BITS,"BITS");for(let t of Ua)$t(e[t],"field."+t);if(e.BYTES<1||e.BITS<1)throw new Error("invalid field: ex\
pected BYTES/BITS > 0");if(e.ORDER<=Z)throw new Error("invalid field: expected ORDER > 1, got "+e.ORDER);return e}function gn(e,t,n=!1){ce(e),yn(t,"nums"),mt(n,"passZero");let r=e,o=new Array(t.length).fill(n?r.ZERO:void 0),s=t.reduce(
(a,c,f)=>r.is0(c)?a:(o[f]=a,r.mul(a,c)),r.ONE),i=r.inv(s);return t.reduceRight((a,c,f)=>r.is0(c)?a:(o[f]=r.mul(a,o[f]),r.
mul(a,c)),i),o}function Ae(e,t){ce(e);let n=e;Or(n.ORDER,"FpLegendre");let r=(n.ORDER-Z)/Lt,o=n.pow(t,r),s=n.eql(o,n.ONE),i=n.eql(o,n.ZERO),
a=n.eql(o,n.neg(n.ONE));if(!s&&!i&&!a)throw new Error("invalid Legendre symbol result");return s?1:i?0:-1}function Fa(e,t){if(t!==void 0&&ie(t),e<=st)throw new Error("invalid n length: expected positive n, got "+e);if(t!==void 0&&
t<1)throw new Error("invalid n length: expected positive bit length, got "+t);let n=Sr(e);if(t!==void 0&&t<n)throw new Error(
`invalid n length: expected nBitLength (${t}) >= bitLen(n) (${n})`);let r=t!==void 0?t:n,o=Math.ceil(r/8);return{nBitLength:r,
nByteLength:o}}var ds=new WeakMap,wn=class{ORDER;BITS;BYTES;isLE;ZERO=st;ONE=Z;_lengths;_mod;constructor(t,n={}){if(t<=Z)
throw new Error("invalid field: expected ORDER > 1, got "+t);let r;this.isLE=!1,xt(n,{},{BITS:"number",sqrt:"function",isLE:"\
boolean",allowedLengths:"object",modFromBytes:"boolean"});let o=z(n,"BITS"),s=z(n,"sqrt"),i=z(n,"isLE"),a=z(n,"allowedLe\
ngths"),c=z(n,"modFromBytes");typeof o=="number"&&(r=o),typeof s=="function"&&Object.defineProperty(this,"sqrt",{value:s,
enumerable:!0}),typeof i=="boolean"&&(this.isLE=i),a&&(this._lengths=Object.freeze(a.slice())),typeof c=="boolean"&&(this.
_mod=c);let{nBitLength:f,nByteLength:u}=Fa(t,r);if(u>2048)throw new Error("invalid field: expected ORDER of <= 2048 byte\
s");this.ORDER=t,this.BITS=f,this.BYTES=u,Object.freeze(this)}create(t){return rt(t,this.ORDER)}isValid(t){if(typeof t!=
"bigint")throw new TypeError("invalid field element: expected bigint, got "+typeof t);return st<=t&&t<this.ORDER}is0(t){
return t===st}isValidNot0(t){return!this.is0(t)&&this.isValid(t)}isOdd(t){return(t&Z)===Z}neg(t){return rt(-t,this.ORDER)}eql(t,n){
return t===n}sqr(t){return rt(t*t,this.ORDER)}add(t,n){return rt(t+n,this.ORDER)}sub(t,n){return rt(t-n,this.ORDER)}mul(t,n){
return rt(t*n,this.ORDER)}pow(t,n){return $a(t,n,this.ORDER)}div(t,n){return rt(t*cs(n,this.ORDER),this.ORDER)}sqrN(t){return t*
t}addN(t,n){return t+n}subN(t,n){return t-n}mulN(t,n){return t*n}inv(t){return cs(t,this.ORDER)}sqrt(t){let n=ds.get(this);
return n||ds.set(this,n=Ca(this.ORDER)),n(this,t)}toBytes(t){return this.isLE?is(t,this.BYTES):xr(t,this.BYTES)}fromBytes(t,n=!1){
at(t),mt(n,"skipValidation");let{_lengths:r,BYTES:o,isLE:s,ORDER:i,_mod:a}=this;if(r){if(t.length<1||!r.includes(t.length)||
t.length>o)throw new Error("Field.fromBytes: expected "+r+" bytes, got "+t.length);let f=new Uint8Array(o);f.set(t,s?0:f.
length-t.length),t=f}if(t.length!==o)throw new Error("Field.fromBytes: expected "+o+" bytes, got "+t.length);let c=s?ae(
t):bn(t);if(a&&(c=rt(c,i)),!n&&!this.isValid(c))throw new Error("invalid field element: outside of range 0..ORDER");return c}invertBatch(t){
return gn(this,t,!0)}cmov(t,n,r){return mt(r,"condition"),r?n:t}};function xn(e,t={}){return Object.freeze(wn.prototype),
new wn(e,t)}var jr=BigInt(0),Se=BigInt(1),Da=BigInt(4),Rr=16,bs=128,qa=5,ws=2**31;function Te(e){let t=e;if(typeof t!="function")throw new TypeError(
'"Point" expected constructor, got type='+typeof e);$t(t.fromAffine,"Point.fromAffine"),$t(t.fromBytes,"Point.fromBytes"),
$t(t.fromHex,"Point.fromHex"),It(t.BASE,"Point.BASE"),It(t.ZERO,"Point.ZERO"),ce(t.Fp),ce(t.Fn)}function xs(e,t){Te(e),Es(
t,e);let n=gn(e.Fp,t.map(r=>r.Z));return t.map((r,o)=>e.fromAffine(r.toAffine(n[o])))}function Ha(e,t,n=1){if(ie(e,"wind\
owSize"),e<n||e>t)throw new RangeError("invalid window size, expected ["+n+".."+t+"], got W="+e)}function Wa(e,t){let n=e*
(4*t+128);if(n>ws)throw new RangeError("invalid window size: table would need ~"+Math.ceil(n/2**20)+" MiB, max "+ws/2**20+
" MiB")}function Ga(e,t){if(e!==void 0){$t(e,"randomBytes");try{let n=e(t);if(!xe(n)||n.length!==t)return}catch{return}return e}}
function Es(e,t){yn(e,"points"),e.forEach((n,r)=>{if(!(n instanceof t))throw new Error("invalid point at index "+r)})}function Va(e,t,n){
if(!Array.isArray(e))throw new Error("array of scalars expected");e.forEach((r,o)=>{if(!(n===void 0?t.isValid(r):jt(r)&&
r<n))throw new Error("invalid scalar at index "+o)})}var As=new WeakMap;function Ir(e){return As.get(e)||1}function za(e,t){
let n=e.double(),r=[e];for(let o=1;o<t;o++)r.push(r[o-1].add(n));return r}function Ya(e,t){let n=2**t,r=n/2,o=BigInt(n-1),
s=[];for(;e>jr;){let i=0;e&Se&&(i=Number(e&o),i>=r&&(i-=n),e-=BigInt(i)),s.push(i),e>>=Se}return s}function Za(e,t,n){let r=2**
t,o=r/2,s=BigInt(r-1),i=BigInt(t),a=[];for(let c=0;c<n;c++){let f=Number(e&s);e>>=i,f>o&&(f-=r,e+=Se),a.push(f)}if(e!==jr)
throw new Error("invalid wnaf");return a}function Xa(e,t,n){let r=0;for(let s of n)r=Math.max(r,s.length);let o=e;for(let s=r-
1;s>=0;s--){s!==r-1&&(o=o.double());for(let i=0;i<n.length;i++){let a=n[i][s];if(a){let c=t[i][Math.abs(a)-1>>1];o=o.add(
a<0?c.negate():c)}}}return o}var En=class{Point;BASE;ZERO;randomBytes;wnafPrecomputes=new WeakMap;baseCanBeBlinded;bits;constructor(t,n){
Te(t),this.randomBytes=Ga(n,Rr),this.Point=t,this.BASE=t.BASE,this.ZERO=t.ZERO,this.bits=t.Fn.BITS}buildWnafTable(t,n,r){
let o=Math.ceil(r/n)+1,s=2**(n-1),i=[],a=t;for(let c=0;c<o;c++){let f=a;for(let u=0;u<s;u++)i.push(f),f=f.add(a);a=i[i.length-
1].double()}return{W:n,bits:r,windows:o,comp:i}}wnafCachedCT(t,n){let{W:r,windows:o,comp:s}=t,i=2**(r-1),a=Za(n,r,o),c=this.
ZERO,f=this.BASE;for(let u=0;u<o;u++){let h=a[u],p=u*i,m=Math.abs(h)-1,x=s[p];for(let g=1;g<i;g++)x=g===m?s[p+g]:x;let E=x.
negate();h===0?f=f.add(s[p]):c=c.add(h<0?E:x)}return{p:c,f}}getWnafPrecomputes(t,n,r,o){let s=this.wnafPrecomputes.get(n),
i=s?.find(a=>a.W===t&&a.bits===r);return i||(i=this.buildWnafTable(n,t,r),typeof o=="function"&&(i={...i,comp:o(i.comp)}),
s||(s=[],this.wnafPrecomputes.set(n,s)),s.push(i)),i}assertPoint(t){if(!(t instanceof this.Point))throw new TypeError('"\
point" expected Point instance, got type='+typeof t)}validateMulInput(t,n){if(this.assertPoint(t),!Er(n,Se,this.Point.Fn.
ORDER))throw new Error("invalid scalar")}runCT(t,n,r,o){let s=Ir(t);return s===1?this.fixedWindowCT(t,n,r):this.wnafCachedCT(
this.getWnafPrecomputes(s,t,r,o),n)}mulCT(t,n,r){return this.validateMulInput(t,n),this.runCT(t,n,this.bits,r)}mulCTBlinded(t,n,r){
if(this.validateMulInput(t,n),this.randomBytes===void 0)throw new Error("randomBytes is required for scalar blinding");let o=this.
Point.Fn.BITS+bs,s=this.randomBytes(Rr);if(!xe(s)||s.length!==Rr)throw new Error("randomBytes returned invalid byte arra\
y");s[0]=s[0]&63|128;let i=n+bn(s)*this.Point.Fn.ORDER;return this.runCT(t,i,o,r)}fixedWindowCT(t,n,r){let o=qa,s=1<<o,i=as(
o),a=new Array(s);a[0]=this.ZERO;for(let u=1;u<s;u++)a[u]=a[u-1].add(t);let c=Math.ceil(r/o),f=this.ZERO;for(let u=c-1;u>=
0;u--){if(u!==c-1)for(let m=0;m<o;m++)f=f.double();let h=Number(n>>BigInt(u*o)&i),p=a[0];for(let m=1;m<s;m++)p=m===h?a[m]:
p;f=f.add(p)}return{p:f,f}}shouldBlind(t,n){return this.randomBytes===void 0?!1:n===Se?!0:t!==this.BASE?!1:(this.baseCanBeBlinded===
void 0&&(this.baseCanBeBlinded=this.mulUnsafe(this.BASE,this.Point.Fn.ORDER).is0()),this.baseCanBeBlinded)}mulSecret(t,n,r,o){
return this.shouldBlind(t,r)?this.mulCTBlinded(t,n,o):this.mulCT(t,n,o)}mulUnsafe(t,n,r){if(this.assertPoint(t),!jt(n))throw new Error(
"invalid scalar");let o=Ir(t);if(o===1||n>=this.Point.Fn.ORDER)return Ka(this.Point,[t],[n],!0);let s=this.getWnafPrecomputes(
o,t,this.bits,r);return this.wnafCachedCT(s,n).p}setWindowSize(t,n){this.assertPoint(t),Ha(n,this.bits);let r=Math.ceil(
(this.bits+bs)/n)+1;Wa(r*2**(n-1),this.Point.Fp.BYTES),As.set(t,n),this.wnafPrecomputes.delete(t)}hasWindowSize(t){return Ir(
t)!==1}};function Ka(e,t,n,r=!1){if(Te(e),Es(t,e),mt(r,"allowOversized"),Va(n,e.Fn,r?e.Fn.ORDER**Da:void 0),t.length!==n.
length)throw new Error("arrays of points and scalars must have equal length");let o=t.map(i=>za(i,4)),s=n.map(i=>Ya(i,4));
return Xa(e.ZERO,o,s)}function gs(e,t,n){if(t){if(t.ORDER!==e)throw new Error("Field.ORDER must match order: Fp == p, Fn == n");return ce(t),t}else
return xn(e,{isLE:n})}function Ss(e,t,n={},r){if(e!=="weierstrass"&&e!=="edwards")throw new Error('expected curve type "\
weierstrass" or "edwards"');if(r===void 0&&(r=e==="edwards"),!t||typeof t!="object")throw new Error(`expected valid ${e}\
 CURVE object`);xt(n);let o=e==="weierstrass"?"b":"d",s={};for(let c of["p","n","h","Gx","Gy","a",o]){let f=z(t,c);f!==void 0&&
(s[c]=f)}for(let c of["p","n","h"]){let f=s[c];if(!(jt(f)&&f!==jr))throw new Error(`CURVE.${c} must be positive bigint`)}
let i=gs(s.p,z(n,"Fp"),r),a=gs(s.n,z(n,"Fn"),r);for(let c of["Gx","Gy","a",o])if(!i.isValid(s[c]))throw new Error(`CURVE\
.${c} must be valid field element of CURVE.Fp`);return t=Object.freeze({...t,...s}),{CURVE:t,Fp:i,Fn:a}}function Ts(e,t){
return function(r){let o=e(r);return{secretKey:o,publicKey:t(o)}}}var An=BigInt(0),Be=BigInt(1),Sn=BigInt(2),Qa=BigInt(4),Bs=BigInt(8);function Ja(e,t,n,r){let o=e.sqr(n),s=e.sqr(r),i=e.
add(e.mul(t.a,o),s),a=e.add(e.ONE,e.mul(t.d,e.mul(o,s)));return e.eql(i,a)}function Os(e,t={}){xt(t,{},{FpFnLE:"boolean"},
"extraOpts");let n=t,r=Ss("edwards",e,n,z(n,"FpFnLE")),{Fp:o,Fn:s}=r,i=r.CURVE,{h:a}=i;if(Ae(o,i.a)!==1)throw new Error(
"edwards: CURVE.a must be a square in Fp for complete addition formulas");if(Ae(o,i.d)!==-1)throw new Error("edwards: CU\
RVE.d must be a non-square in Fp for complete addition formulas");xt(n,{},{uvRatio:"function",randomBytes:"function"});let c=z(
n,"randomBytes")??gr,f=z(n,"uvRatio"),u=Sn<<BigInt(o.BYTES*8)-Be;if(!o.isLE)throw new RangeError("edwards: Fp must be li\
ttle-endian");if(o.ORDER>=u>>Be)throw new RangeError("edwards: Fp needs a spare top bit for the sign of x, use wider Fp");
function h(O){if(!o.isOdd)throw new Error("Field does not have .isOdd()");return o.isOdd(O)}let p=f===void 0?(O,y)=>{try{
return{isValid:!0,value:o.sqrt(o.div(O,y))}}catch{return{isValid:!1,value:An}}}:f;if(!Ja(o,i,i.Gx,i.Gy))throw new Error(
"bad curve params: generator point");let m=o.eql(i.a,o.neg(o.ONE))?O=>o.neg(O):o.eql(i.a,o.ONE)?O=>O:O=>o.mul(i.a,O);function x(O,y,w=!1){
let A=w?Be:An;return Ar("coordinate "+O,y,A,o.ORDER),y}function E(O){if(!(O instanceof g))throw new Error("EdwardsPoint \
expected")}class g{static BASE=new g(i.Gx,i.Gy,o.ONE,o.mul(i.Gx,i.Gy));static ZERO=new g(o.ZERO,o.ONE,o.ONE,o.ZERO);static Fp=o;static Fn=s;X;Y;Z;T;constructor(y,w,A,M){
this.X=x("x",y),this.Y=x("y",w),this.Z=x("z",A,!0),this.T=x("t",M),Object.freeze(this)}static CURVE(){return i}static fromAffine(y){
if(y instanceof g)throw new Error("extended point not allowed");let{x:w,y:A}=y||{};return x("x",w),x("y",A),new g(w,A,o.
ONE,o.mul(w,A))}static fromBytes(y,w=!1){let A=o.BYTES,{a:M,d:$}=i;y=vt(at(y,A,"point")),mt(w,"zip215");let C=vt(y),k=y[A-
1];C[A-1]=k&-129;let _=ae(C),L=w?u:o.ORDER;Ar("point.y",_,An,L);let U=o.sqr(_),F=o.sub(U,o.ONE),q=o.sub(o.mulN($,U),M),{
isValid:b,value:T}=p(F,q);if(!b)throw new RangeError("bad point: invalid y coordinate");let R=h(T),j=(k&128)!==0;if(!w&&
o.is0(T)&&j)throw new RangeError("bad point: x=0 and x_0=1");return j!==R&&(T=o.neg(T)),g.fromAffine({x:T,y:w?o.create(_):
_})}static fromHex(y,w=!1){return g.fromBytes(os(y),w)}get x(){return this.toAffine().x}get y(){return this.toAffine().y}precompute(y=6,w=!0){
return mt(w,"isLazy"),N.setWindowSize(this,y),w||this.multiply(Sn),this}assertValidity(){let y=this,{a:w,d:A}=i;if(y.is0())
throw new RangeError("bad point: ZERO");let{X:M,Y:$,Z:C,T:k}=y,_=o.sqr(M),L=o.sqr($),U=o.sqr(C),F=o.sqr(U),q=o.mul(_,w),
b=o.mul(o.add(q,L),U),T=o.add(F,o.mul(A,o.mul(_,L)));if(!o.eql(b,T))throw new RangeError("bad point: equation left != ri\
ght (1)");let R=o.mul(M,$),j=o.mul(C,k);if(!o.eql(R,j))throw new RangeError("bad point: equation left != right (2)")}equals(y){
E(y);let{X:w,Y:A,Z:M}=this,{X:$,Y:C,Z:k}=y,_=o.mul(w,k),L=o.mul($,M),U=o.mul(A,k),F=o.mul(C,M);return o.eql(_,L)&&o.eql(
U,F)}is0(){return this.equals(g.ZERO)}negate(){return new g(o.neg(this.X),this.Y,this.Z,o.neg(this.T))}double(){let{X:y,
Y:w,Z:A}=this,M=o.sqr(y),$=o.sqr(w),C=o.mul(o.sqr(A),Sn),k=m(M),_=o.addN(y,w),L=o.sub(o.subN(o.sqr(_),M),$),U=o.addN(k,$),
F=o.subN(U,C),q=o.subN(k,$),b=o.mul(L,F),T=o.mul(U,q),R=o.mul(L,q),j=o.mul(F,U);return new g(b,T,j,R)}add(y){E(y);let{d:w}=i,
{X:A,Y:M,Z:$,T:C}=this,{X:k,Y:_,Z:L,T:U}=y,F=o.mul(A,k),q=o.mul(M,_),b=o.mul(o.mulN(C,w),U),T=o.mul($,L),R=o.sub(o.subN(
o.mulN(o.addN(A,M),o.addN(k,_)),F),q),j=o.subN(T,b),H=o.addN(T,b),V=o.sub(q,m(F)),l=o.mul(R,j),d=o.mul(H,V),S=o.mul(R,V),
X=o.mul(j,H);return new g(l,d,X,S)}subtract(y){return E(y),this.add(y.negate())}multiply(y){if(!s.isValidNot0(y))throw new RangeError(
"invalid scalar: expected 1 <= sc < curve.n");let{p:w,f:A}=N.mulSecret(this,y,a,I);return I([w,A])[0]}multiplyUnsafe(y){
if(!s.isValid(y))throw new RangeError("invalid scalar: expected 0 <= sc < curve.n");return y===An?g.ZERO:this.is0()||y===
Be?this:N.mulUnsafe(this,y,I)}isSmallOrder(){return this.clearCofactor().is0()}isTorsionFree(){return N.mulUnsafe(this,i.
n).is0()}toAffine(y){let w=this,A=y;if(A!=null&&typeof A!="bigint")throw new TypeError('"invertedZ" expected bigint, got\
 type='+typeof A);let{X:M,Y:$,Z:C}=w,k=w.is0();A==null&&(A=k?o.create(Bs):o.inv(C));let _=o.mul(M,A),L=o.mul($,A),U=o.mul(
C,A);if(k)return{x:o.ZERO,y:o.ONE};if(!o.eql(U,o.ONE))throw new Error("invZ was invalid");return{x:_,y:L}}clearCofactor(){
return a===Be?this:a===Sn?this.double():a===Qa?this.double().double():a===Bs?this.double().double().double():this.multiplyUnsafe(
a)}toBytes(){let{x:y,y:w}=this.toAffine(),A=o.toBytes(w);return A[A.length-1]|=h(y)?128:0,A}toHex(){return rs(this.toBytes())}toString(){
return`<Point ${this.is0()?"ZERO":this.toHex()}>`}}let I=O=>xs(g,O),N=new En(g,c);return N.bits>=6&&g.BASE.precompute(6),
Object.freeze(g.prototype),Object.freeze(g),g}function Rs(e,t,n={}){if(Te(e),typeof t!="function")throw new Error('"hash" function param is required');let r=t,o=n;xt(
o,{},{adjustScalarBytes:"function",randomBytes:"function",domain:"function",prehash:"function",zip215:"boolean",mapToCurve:"\
function",toMontgomery:"function",toMontgomerySecret:"function"});let s=z(o,"prehash"),{BASE:i,Fp:a,Fn:c}=e;if(!c.isLE)throw new RangeError(
"eddsa: Fn must be little-endian");let f=r.outputLen,u=2*a.BYTES;if(f!==void 0&&(Ee(f,"hash.outputLen"),f!==u))throw new Error(
`hash.outputLen must be ${u}, got ${f}`);let h=z(o,"randomBytes")??gr,p=z(o,"toMontgomery"),m=z(o,"toMontgomerySecret"),
x=z(o,"adjustScalarBytes"),E=x===void 0?b=>b:x,g=z(o,"domain"),I=g===void 0?(b,T,R)=>{if(mt(R,"phflag"),T.length||R)throw new Error(
"Contexts/pre-hash are not supported");return b}:g;function N(b){return c.create(ae(b))}function O(b){let T=_.secretKey;
at(b,_.secretKey,"secretKey");let R=at(r(b),2*T,"hashedSecretKey"),j=E(R.slice(0,T)),H=R.slice(T,2*T),V=N(j);return{head:j,
prefix:H,scalar:V}}function y(b){let{head:T,prefix:R,scalar:j}=O(b),H=i.multiply(j),V=H.toBytes();return{head:T,prefix:R,
scalar:j,point:H,pointBytes:V}}function w(b){return y(b).pointBytes}function A(b=Uint8Array.of(),...T){let R=wr(...T);return N(
r(I(R,at(b,void 0,"context"),!!s)))}function M(b,T,R={}){xt(R,{},{},"options"),b=vt(at(b,void 0,"message"));let j=z(R,"c\
ontext");j!==void 0&&(j=vt(at(j,void 0,"context"))),s&&(b=s(b));let{prefix:H,scalar:V,pointBytes:l}=y(T),d=A(j,H,b),S=i.
multiply(d).toBytes(),X=A(j,S,l,b),K=c.create(d+X*V);if(!c.isValid(K))throw new Error("sign failed: invalid s");let de=wr(
S,c.toBytes(K));return at(de,_.signature,"result")}let $={zip215:z(o,"zip215")};function C(b,T,R,j=$){xt(j);let H=z(j,"c\
ontext"),V=z(j,"zip215"),l=V===void 0?!!$.zip215:V,d=_.signature;b=vt(at(b,d,"signature")),T=at(T,void 0,"message"),R=vt(
at(R,_.publicKey,"publicKey")),l!==void 0&&mt(l,"zip215"),I(Uint8Array.of(),H===void 0?Uint8Array.of():at(H,void 0,"cont\
ext"),!!s),s&&(T=s(T));let S=d/2,X=b.subarray(0,S),K=ae(b.subarray(S,d)),de,Mr,Cr;try{de=e.fromBytes(R,l),Mr=e.fromBytes(
X,l),Cr=i.multiplyUnsafe(K)}catch{return!1}if(!l&&de.isSmallOrder())return!1;let Hs=A(H,X,R,T);return Mr.add(de.multiplyUnsafe(
Hs)).subtract(Cr).clearCofactor().is0()}let k=a.BYTES,_={secretKey:k,publicKey:k,signature:2*k,seed:k};function L(b){return b=
b===void 0?h(_.seed):b,at(b,_.seed,"seed")}function U(b){return xe(b)&&b.length===_.secretKey}function F(b,T){T!==void 0&&
mt(T,"zip215");try{return!!e.fromBytes(b,T===void 0?$.zip215:T)}catch{return!1}}let q={getExtendedPublicKey:y,randomSecretKey:L,
isValidSecretKey:U,isValidPublicKey:F,toMontgomery(b){if(p===void 0)throw new Error("Montgomery conversion is not suppor\
ted for this curve");return p(e.fromBytes(b))},toMontgomerySecret(b){if(m===void 0)throw new Error("Montgomery conversio\
n is not supported for this curve");return m(b)}};return Object.freeze(_),Object.freeze(q),Object.freeze({keygen:Ts(L,w),
getPublicKey:w,sign:M,verify:C,utils:q,Point:e,lengths:_})}var vr=BigInt(1),Is=BigInt(2);var tc=BigInt(5),ec=BigInt(8),_r=BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed"),nc={p:_r,n:BigInt(
"0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"),h:ec,a:BigInt("0x7ffffffffffffffffffffffffffffffff\
fffffffffffffffffffffffffffffec"),d:BigInt("0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3"),Gx:BigInt(
"0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a"),Gy:BigInt("0x6666666666666666666666666666666666666\
666666666666666666666666658")};function rc(e){let t=BigInt(10),n=BigInt(20),r=BigInt(40),o=BigInt(80),s=_r,a=e*e%s*e%s,c=wt(
a,Is,s)*a%s,f=wt(c,vr,s)*e%s,u=wt(f,tc,s)*f%s,h=wt(u,t,s)*u%s,p=wt(h,n,s)*h%s,m=wt(p,r,s)*p%s,x=wt(m,o,s)*m%s,E=wt(x,o,s)*
m%s,g=wt(E,t,s)*u%s;return{pow_p_5_8:wt(g,Is,s)*e%s,b2:a}}function _s(e){return e[0]&=248,e[31]&=127,e[31]|=64,e}var js=BigInt(
"19681161376707505956807079304988542015446066515923890162744021073123829784752");function oc(e,t){let n=_r,r=rt(t*t*t,n),
o=rt(r*r*t,n),s=rc(e*o).pow_p_5_8,i=rt(e*r*s,n),a=rt(t*i*i,n),c=i,f=rt(i*js,n),u=a===e,h=a===rt(-e,n),p=a===rt(-e*js,n);
return u&&(i=c),(h||p)&&(i=f),ys(i,n)&&(i=rt(-i,n)),{isValid:u||h,value:i}}var Pr=Os(nc,{uvRatio:oc}),vs=Pr.Fp;function sc(e){
let{y:t}=e;return vs.toBytes(vs.div(vr+t,vr-t))}function ic(e){let t=Pr.Fp.BYTES;return it(e,t),_s(Zn(e.subarray(0,t))).
slice(0,t)}function ac(e){return Rs(Pr,Zn,Object.assign({adjustScalarBytes:_s,toMontgomery:sc,toMontgomerySecret:ic,zip215:!0},e))}
var Nr=ac({});Tt();ee();ee();var Ps="suiprivkey",Ns="qpzry9x8gf2tvdw0s3jn54khce6mua7l",cc=[996825010,642813549,513874426,1027748829,705979059],dc=6;
function ks(e){let t=e.trim(),n=/^[A-Za-z0-9+/]{44}$/.test(t)?Uint8Array.fromBase64(t):fc(t.toLowerCase());if(n[0]!==kt)
throw new TypeError("Invalid key: the ledger accepts only Ed25519 keys.");return n.subarray(1)}function fc(e){let t=new RegExp(
`^${Ps}1([${Ns}]{59})$`).exec(e)?.[1];if(t===void 0)throw new TypeError("Invalid key: expected suiprivkey1\u2026, or the base\
64 form of a zero byte and 32 bytes.");let n=Array.from(t,s=>Ns.indexOf(s)),r=Array.from(Ps,s=>s.charCodeAt(0));if(uc([...r.
map(s=>s>>5),0,...r.map(s=>s&31),...n])!==1)throw new TypeError("Invalid key: its checksum is wrong, so it may have a ty\
po.");let o=n.slice(0,-dc).reduce((s,i)=>s+i.toString(2).padStart(5,"0"),"");return Uint8Array.from(o.match(/.{8}/g)??[],
s=>Number.parseInt(s,2))}function uc(e){return e.reduce((t,n)=>cc.reduce((r,o,s)=>t>>25+s&1?r^o:r,(t&33554431)<<5^n),1)}var kr=32,Oe=class e{address;#e;#t;constructor(t){this.#e=Uint8Array.from(t),this.#t=Nr.getPublicKey(this.#e),this.address=
te(this)}static generate(){return new e(Vr(kr))}static fromSeed(t){if(t.length!==kr)throw new RangeError(`A seed has ${kr}\
 bytes, not ${t.length}.`);return new e(t)}static parse(t){return new e(ks(t))}export(){return St([Uint8Array.of(kt),this.#e]).
toBase64()}getKeyScheme(){return"ED25519"}getPublicKey(){return{toRawBytes:()=>this.#t.slice()}}sign(t){return Promise.resolve(
Nr.sign(t,this.#e))}};zt();var lc=1024,$s="This is not a wallet's key file. Choose a file that this page or the command walrus generate-wallet has \
saved.";function Ls(){let e=Oe.generate(),t=URL.createObjectURL(new Blob([`${e.export()}
`],{type:"application/octet-stream"}));return W("a",{href:t,download:"wallet.key"}).click(),URL.revokeObjectURL(t),e.address}
async function Ms(e,t){if(/\.(protocol|network)\.key$/.test(e.name))throw new Y("This is a storage node's key, which doe\
s not belong in a page.");if(e.size>lc)throw new Y($s);let n=hc(await e.text()),r=(await Le(t)).find(o=>o.account===n.address);
if(r)throw new Y(`This key controls the storage node ${bt(r.name)}. Use it only with the command, not in a page.`);return n}
function hc(e){try{return Oe.parse(e)}catch(t){throw t instanceof TypeError?new Y($s,{cause:t}):t}}Pt();var Cs="walrus-wallet-unanswered:",pc=500,mc=3e4,yc=P({bytes:tt,done:tt,isVote:ft});function Us(e,t,n,r){let o=Cs+t.digest.
toHex(),s=JSON.stringify({bytes:t.bytes.toBase64(),done:n.done,isVote:n.isVote??!1});return localStorage.setItem(o,s),Fs(
e,o,s,r)}async function $r(e,t){let n=Object.entries(localStorage).filter(([o])=>o.startsWith(Cs)),r=[];for(let[o,s]of n)
r.push((await Fs(e,o,s,t)).text);return r.length>0?r.join(" "):void 0}async function Fs(e,t,n,r){let o=le(n,yc);for(let s=pc;;s=
Math.min(2*s,mc)){let i=await bc(e,o);if(i)return localStorage.removeItem(t),i;r(),await new Promise(a=>setTimeout(a,s))}}
async function bc(e,{bytes:t,done:n,isVote:r}){try{return wc(await Qe(e,"transactions",Uint8Array.fromBase64(t)),n,r)}catch(o){
let s=mr(o);return s===void 0?void 0:{isDone:s==="EExpiredTransaction"?void 0:!1,text:oe(s,r)}}}function wc({reason:e,cost:t},n,r){
if(e===void 0)return{isDone:!0,text:n};let o=t.other>0n?`Only the fee of ${yt(t.other)} was spent.`:"Nothing was spent.";
return{isDone:!1,text:`${oe(e,r)} ${o}`}}zt();At();ur();async function Ds(e,t,n){let{networkId:r,epoch:o,fees:s}=await Yt(e,void 0),i=await Zt(e,t,0,void 0);if(!i?.balance)throw new Y(
`${pr} It needs some even for a transaction without a fee.`);let a={networkId:r,sender:t,nonce:i.nonce,expiryEpoch:o+1},
c=await e.retries(void 0).run(()=>Qe(e,"simulate",n.transaction.toBytes(a)));if(c.reason!==void 0)throw new Y(oe(c.reason,
n.isVote??!1));n.amount!==void 0&&gc(i.balance,n.amount,Me(s));let f=c.cost.storage+c.cost.write,u=c.cost.other-(n.amount??
0n),h=2n*u>fn?2n*u:fn,p=un({...a,maxFee:u>0n?h:void 0},s?.defaultMaxFee),{maxFee:m}=p,x=[...f>0n?[["Storage, at today's \
price",yt(f)]]:[],["Fee",m===void 0?"none":`${yt(u)}, and at most ${yt(m)}`]];return{header:p,effect:n.describe(c),costs:x}}
function gc(e,t,n){if(t+n<=e)return;let r=ne(e>n?e-n:0n);throw new Y(`The wallet must keep ${ne(n)} WAL to be able to wi\
thdraw. You can stake at most ${r} WAL.`)}var Lr="The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.",
Tn=class{#e;#t;#n;#r;#s=!1;constructor(t){this.#e=t}async attach(t,n){if(this.#t={panel:t,page:n},await this.#c(),this.#s)
return;let r=await this.#a(async()=>{let o=await $r(this.#e,()=>this.#i(Lr));return o===void 0?void 0:{isDone:void 0,text:o}});
r&&this.#i(r.text)}async act(t,n,r){let o=this.#n;if(!o||document.querySelector("dialog.wallet"))return;let s=new pn,i=this.#s?
{isDone:!1,text:"An earlier transaction has not been answered yet. Wait for its outcome at the top of the page."}:await this.#a(
()=>this.#o(t,r,o.account,o.fileName,s));i&&(s.showOutcome(i),i.isDone&&n.reset(),await s.closed,this.#t?.panel.catchFocus())}async#o(t,n,r,o,s){
let i=this.#e,a=()=>{s.showProgress(Lr),this.#i(Lr)},c=async()=>{let E=await $r(i,a);if(E!==void 0)return this.#i(E),{isDone:!1,
text:`Nothing new was sent, because an earlier transaction has been answered only now. ${E}`}},f=await c();if(f)return f;
let u=await Jo(t,{gateway:i,owner:r.address,fields:n}),h=await Ds(i,r.address,u),p=["walrus",...u.command,"--wallet",o,"\
--url",i.url.href.replace(/\/$/,"")];if(!await s.ask(u.title,h,p.map(zo).join(" ")))return;let m=await c();if(m)return m;
s.showProgress("Sending the transaction.");let x=await Us(i,await u.transaction.sign(h.header,r),u,a);return this.#i(x.text),
x}async#a(t){this.#s=!0;try{return await t()}catch(n){return{isDone:!1,text:yr(n)}}finally{this.#s=!1}}#d(){this.#r=Ls(),
this.#i("Your browser downloads the new key as wallet.key. Open that file to see its address. Keep a copy: whoever has t\
he file has the WAL, and nobody can replace it.")}async#f(t){try{this.#n={account:await Ms(t,this.#e),fileName:t.name}}catch(r){
this.#i(yr(r));return}let n=this.#r!==void 0&&this.#r!==this.#n.account.address;this.#r=void 0,this.#i(n?"The wallet is \
open. This is another key than the one that you have just created.":"The wallet is open."),await this.#c(),this.#t?.panel.
catchFocus()}async#u(){this.#n=void 0,this.#i("The wallet is closed."),await this.#c(),this.#t?.panel.catchFocus()}async#c(){
let t=this.#n?.account.address;t===void 0?this.#t?.panel.showClosed(n=>{this.#f(n)},()=>this.#d()):this.#t?.panel.showOpen(
t,()=>{this.#u()}),await this.#t?.page.invokeMethodAsync("ShowAccount",t??null)}#i(t){this.#t?.panel.say(t)}};var xc=3e4,qs;function Ll(e,t,n,r){let o=new $e(e),s=Ec(r);if(s!==void 0){o.showObstacle(s);return}qs??=Ac(n),qs.attach(
o,t)}function Ec(e){if(!isSecureContext)return"This page has no wallet, because it was not loaded over HTTPS or from thi\
s computer. Anybody on the way could change it and take your key. Use HTTPS, or the walrus command.";if(!("fromHex"in Uint8Array))
return"This page has no wallet, because this browser is too old. Use Chrome 140, Firefox 133, Safari 18.2 or a later one\
.";if(e.some(t=>URL.canParse(t)&&new URL(t).origin===location.origin))return"This page has no wallet, because stored web\
 pages are served from the same host and port, and could take your key. Use the walrus command, or ask the operator to g\
ive the dashboard an address of its own."}function Ac(e){let t=new Tn(new Wt(e,{maxAttempts:2,timeout:xc}));return document.
addEventListener("submit",n=>{let r=n.target;if(!(r instanceof HTMLFormElement)||r.dataset.wallet===void 0)return;n.preventDefault();
let o=new Map([...new FormData(r,n.submitter)].map(([s,i])=>[s,String(i)]));t.act(r.dataset.wallet,r,o)}),t}export{Ll as attach};
/*! Bundled license information:

@noble/curves/utils.js:
@noble/curves/abstract/modular.js:
@noble/curves/abstract/curve.js:
@noble/curves/abstract/edwards.js:
@noble/curves/ed25519.js:
  (*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) *)
*/

// Node loads this into the hub's proxy, configurable-http-proxy, which can do neither by itself.
import { followCertificate } from './follow-certificate.mjs'
import { plainHttp } from './plain-http.mjs'

followCertificate('/secret/tls.pem')
plainHttp('/secret/challenge').listen(8080).unref()

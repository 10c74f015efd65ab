apiVersion: v1
kind: Service
metadata:
  name: shop-leader
spec:
  selector:
    app: shop
    leader.incumbent.dev/shop-prices: "true"
  ports:
    - {port: 80, targetPort: 8080}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop-leader-label
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shop-leader-label
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-leader-label}
subjects:
  - {kind: ServiceAccount, name: shop}
